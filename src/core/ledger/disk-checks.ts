// Distinguishes a check of a disk call from a check of the program's own state. System calls alone cannot do that: `assert(rc == 0)`
// and an assertion in a faulty rollback both follow the failed call immediately.
import type { DiskExposure } from './disk-fault-log.ts';
import { namesDiskError, namesProgrammingError } from './error-patterns.ts';
import { type FailedCheck, failedCheckIn } from './failed-checks.ts';

/** Matches any of these space-separated patterns as a whole word. */
const anyWord = (words: string): RegExp => new RegExp(`\\b(?:${words.trim().split(/\s+/).join('|')})\\b`);

const IO_EXCEPTION = /\b(?:\w*IOException|[IO][OS]Error|IO error|io::Error|Io\(|Os \{)/;
const DISK_CALL = anyWord('f(?:data)?sync msync pwritev? fallocate ftruncate errno');
const DEVICE = anyWord('disk io i/o space');
const WRITING = anyWord(
  '[fp]?writ(?:e[sv]?|ing|ten) f?(?:data)?sync(?:ed|ing)? f?flush(?:ed|ing)? persist\\w*',
);
const STORING = anyWord(`
  append\\w* commit\\w* sav(?:e|ed|ing) stor(?:e|ed|ing|age) put insert update set creat(?:e|ing) f?open f?close rename truncate
  unlink remove delete mkdir mmap resize grow rotate compact\\w* dump fputs fprintf file directory wal journal log checkpoint
  snapshot database db transaction tx durable`);
const FAILURE = anyWord(
  'fail\\w* err(?:or)? cannot can.t could(?:n.t)? did(?:n.t)? unable short partial incomplete succeed full low broken',
);

/** The last word of a name for the result of a call, and of a name for state. */
const RESULT = anyWord(`
  rc rv ret retval res result ec err error errors code status ok success succeeded failed fail good bad fd fp file
  n?written n?wrote nwrite nw nbytes synced flushed saved stored persisted`);
const STATE = anyWord(
  'index idx term offset pos position count size len length empty id seq lsn version depth sum',
);

/** A stop that has no cause of its own: it is unconditional, or passes on the failure of another thread. */
const UNCONDITIONAL = /^(?:assert\W*)?(?:0|false|False)\W*$|^(?:explicit panic|Failed)$/;
const GIVING_UP =
  /giving up|cannot continue|shutting down|fail.?stop|unrecoverable|read.?only|poison|\b(?:Recv|Send|Join)Error\b|\bAny \{|value: (?:\(\)|Fatal)/i;

/** A name in a condition, unless it only selects a field or an element. The second group is set for a call. */
const OPERAND = /\b([A-Za-z_]\w*)\b(?!\.\w|->|::|\[)(\()?/g;
const CONDITION = /[=!<>]=|[<>]|\w\(|^assert\b|^\S+$/;
const STRING = /"[^"]*"|'[^']*'/g;
/** A comparison with a constant that is not a result code, such as `status == LEADER`. */
const COMPARES_WITH_STATE =
  /\b(?:status|code|[a-z]) ?[=!]==? ?(?!\w*(?:OK|SUCCESS|DONE|ERR|FAIL|EOF|SIZE|LEN))[A-Z_]{2,}\b/g;
const ERROR_VALUE = /[=!]= ?-1\b|\{:?error,/;
const COMPARES_WITH_ZERO = /\) ?[=>]==? ?0\b|\b0 ?===? ?\w+\(/;
const COMPARES_WITH_LENGTH =
  /^(?:assert\W*)?(?:\(\w+\) ?)?\w+ ?===? ?(?:\(\w+\) ?)?(?:sizeof|strlen|(?:len|size)$)/;

/** The operands of a comparison whose expressions are not printed. */
const BARE_NUMBERS = /^(-?\d+)[ !=]+(-?\d+)$/;

/** Conditions that can test a result under any name: `x`, `!x`, `x >= 0` and `x == y`. */
const RESULT_SHAPE =
  /^(?:!|not )?[A-Za-z_]\w*(?: ?(?:===? ?\w+|(?:>=?|!==?) ?0|> ?-1))?$|^\d+ ?===? ?[A-Za-z_]\w*$/;
const LENGTH = anyWord('count size len length');
const STRUCTURE = anyWord('head tail queue state role leader');
/** The names of a request that another thread has performed, and of its results. */
const HANDED_OVER = anyWord('job task req request work op io aio cqe future outcome moved transferred bytes');
const UNDOING = anyWord('undo roll rollback revert abort cancel');

/** The words of a program that stops because a component is out of service, and of a step that such a component fails in. */
const UNAVAILABLE = anyWord(
  'unavailable unusable unhealthy closed (?:not|un)\\W?(?:initiali[sz]ed|available|open|started)',
);
const STARTING = anyWord('(?:re)?init(?:iali[sz]\\w+)? (?:re)?start(?:up|ing)? boot\\w* (?:re)?open(?:ing)?');
const SEE_LOG = /\b(?:see|check) (?:the )?(?:\w+ )?(?:logs?|errors?|above)\b/i;

/** Whether a disk error caused a stop. `possibly` excuses the stop, with a blind spot. */
export type Causation = 'yes' | 'possibly' | 'no';

/** Decides whether a failed check concerns a recent disk error or the call that failed. */
export function concernsDisk(check: FailedCheck, { wasFull = false, reaction }: DiskExposure): Causation {
  const { statement, report, routine = '' } = check;
  if (namesDiskError(report) || IO_EXCEPTION.test(report)) return 'yes';
  if (GIVING_UP.test(statement) || describesFailedWrite(statement)) return 'yes';
  const isResult = readsAsResult(check, wasFull);
  // A program or its storage library may remember an error, and stop on it later without a system call.
  if (reaction === 'unrelated') return isResult ? 'possibly' : 'no';
  const isUndoing = UNDOING.test(wordsOf(routine));
  if (isResult) return reaction === 'immediate' && !isUndoing ? 'yes' : 'possibly';
  return !isUndoing && mayBeResult(check, reaction === 'immediate' || HANDED_OVER.test(wordsOf(statement)))
    ? 'possibly'
    : 'no';
}

/**
 * Decides whether an exception or a panic without a cause only passes on a disk error that the program has just logged. Its message must
 * be a sentence about a failure, and not a condition or a statement about the program's state.
 */
export function passesOnFailure(error: string, check: FailedCheck | undefined): Causation {
  // The text before an exception is a log entry.
  const message = check?.statement ?? /.*(?:Exception|Error): (.*)/.exec(error)?.[1] ?? '';
  const words = wordsOf(message);
  if (CONDITION.test(message) || !(FAILURE.test(words) || UNAVAILABLE.test(words) || SEE_LOG.test(message)))
    return 'no';
  const givesUp = SEE_LOG.test(message) || STARTING.test(words) || describesFailedWrite(message);
  return givesUp && !/assert/i.test(error) && !UNDOING.test(wordsOf(check?.routine ?? ''))
    ? 'yes'
    : 'possibly';
}

/** Whether a check with unfamiliar names may test a result. If it `followsCall`, so may fields, calls and lengths. */
function mayBeResult({ statement, routine = '' }: FailedCheck, followsCall: boolean): boolean {
  let condition = statement
    .replace(/^assert\((.*)\)$|^assert /, '$1')
    .replace(/(?<!\w)\([\w ]+\) ?(?=\w)/g, '');
  if (followsCall) {
    if (statement === '' || (!CONDITION.test(statement) && FAILURE.test(wordsOf(statement)))) return true;
    condition = condition.replace(/(?:,| &&) ["'].*|\b\w+(?:\.|->|::)|\([^()]*\)/g, '');
  }
  const mayBeLength = followsCall && (/== ?[A-Za-z_1-9]/.test(condition) || isWriteRoutine(routine));
  const isState = (word: string): boolean =>
    STRUCTURE.test(word) || (STATE.test(word) && !(mayBeLength && LENGTH.test(word)));
  return (
    RESULT_SHAPE.test(condition) &&
    !wordsOf(condition).split(/\W+/).some(isState) &&
    (followsCall || !/[A-Z]{2}/.test(condition))
  );
}

/** Whether a check is unconditional, or has the usual names for a result. `mayWritePartly` means that the disk was full. */
function readsAsResult({ statement, routine = '' }: FailedCheck, mayWritePartly: boolean): boolean {
  if (UNCONDITIONAL.test(statement)) return true;
  const numbers = BARE_NUMBERS.exec(statement)?.slice(1).map(Number);
  if (numbers?.some((number) => number < 0) || (mayWritePartly && numbers?.every((number) => number > 0)))
    return true;
  const mayCompareResult = numbers !== undefined || /==|^\w*$/.test(statement);
  if (mayCompareResult && isWriteRoutine(routine)) return true;
  return checksResult(statement);
}

/**
 * Whether a crash report in a host's output names a disk error, or is the failed check of a disk call. An `AssertionError` must name the
 * error, because it may be an assertion of the test.
 */
export function reportConcernsDisk(report: string): boolean {
  const [error = '', ...log] = report.split('\n');
  const check =
    namesProgrammingError(report) || error.includes('AssertionError') ? undefined : failedCheckIn(error, log);
  return (
    namesDiskError(report) ||
    (check !== undefined && (concernsDisk(check, {}) === 'yes' || readsAsResult(check, false)))
  );
}

function describesFailedWrite(statement: string): boolean {
  // A compound name such as `disk_index` describes state.
  const words = wordsOf(statement.replace(/\w+/g, (name) => (STATE.test(lastWordOf(name)) ? '' : name)));
  if (DISK_CALL.test(words)) return true;
  return namesWrite(words) && (FAILURE.test(words) || (/^[a-z]+$/.test(statement) && WRITING.test(words)));
}

function namesWrite(words: string): boolean {
  return [WRITING, STORING, DEVICE].some((names) => names.test(words));
}

function checksResult(statement: string): boolean {
  const condition = statement.replace(STRING, '').replace(COMPARES_WITH_STATE, '');
  if (ERROR_VALUE.test(condition) || COMPARES_WITH_LENGTH.test(condition)) return true;
  if (!CONDITION.test(condition)) return false;
  return [...condition.replace(/\bassert(?:\.\w+)?|\bResult\b|`Err`/g, '').matchAll(OPERAND)].some(
    ([, name, call]) => {
      const last = lastWordOf(name!);
      if (RESULT.test(last) || /^[enrsw]$/.test(name!)) return true;
      if (call === undefined || STATE.test(last)) return false;
      return (
        WRITING.test(wordsOf(name!)) || STORING.test(wordsOf(name!)) || COMPARES_WITH_ZERO.test(condition)
      );
    },
  );
}

/** Whether a function writes to a file, as opposed to handling a write request or undoing a write. */
function isWriteRoutine(name: string): boolean {
  const words = wordsOf(name);
  return WRITING.test(words) && !UNDOING.test(words) && !/\b(?:handle|on|after)\b/.test(words);
}

/** Splits the names in a text into lower-case words. */
function wordsOf(text: string): string {
  return text.replace(/(?<=[a-z])(?=[A-Z\d])|_/g, ' ').toLowerCase();
}

function lastWordOf(name: string): string {
  return (
    wordsOf(name)
      .match(/[a-z]+/g)
      ?.at(-1) ?? ''
  );
}
