import { crashSignalOf, type Excuse } from '../../../histories/excuses.ts';
import { lastLineText } from '../../../histories/recorded-texts.ts';
import { type Nanos, SECOND } from '../world/nanos.ts';
import type { PermittedEnd } from '../world/process-deployment.ts';
import { STOP_SIGNALS } from '../world/stop-rules.ts';
import { type Causation, concernsDisk, passesOnFailure } from './disk-checks.ts';
import type { DiskExposure } from './disk-fault-log.ts';
import { namesDiskError, namesMemoryError, namesProgrammingError } from './error-patterns.ts';
import { failedCheckIn } from './failed-checks.ts';

/** An exit of a process that no fault killed. */
export interface Exit {
  readonly code: number | null;
  readonly signal?: string | null | undefined;
  /** The cause on one line: the process's error message, or its last output. */
  readonly error: string;
  /** The log lines that show what went wrong. */
  readonly log?: readonly string[] | undefined;
  /** Whether it has logged a disk error shortly before, which may be too far up for `log`. */
  readonly hasLoggedDiskError?: boolean | undefined;
  /** The last lines of its output, whichever of them `error` and `log` quote. */
  readonly tail?: readonly string[] | undefined;
  /** Set if the world saw that `error` is an uncaught exception. */
  readonly thrown?: { readonly at?: string | null; readonly isDiskError?: boolean } | undefined;
  /** Whether the fatal signal came from the process's parent, or from an earlier ancestor. */
  readonly isSignalledByParent?: boolean | undefined;
}

/** The facts that may explain an exit. */
export interface Circumstances {
  readonly disk?: DiskExposure | undefined;
  readonly permitted?: readonly PermittedEnd[] | undefined;
  /** Whether the test was waiting for the process, and receives the failure as an error. */
  readonly isAwaited?: boolean | undefined;
  /** Reasons that only the world knows. They excuse no memory error. */
  readonly others?: readonly (Excuse | false | undefined)[] | undefined;
  /** Whether a failed assertion or a panic is judged like any other stop. */
  readonly ignoresFailedChecks?: boolean | undefined;
}

/** A stop whose message does not name the disk error follows from that error only if it comes within this time. */
const MAX_REACTION_TIME: Nanos = 5 * SECOND;

/** The signals with which abort(3), `__builtin_trap()` and similar functions end a process on purpose. */
const ABORT_SIGNALS: readonly string[] = ['SIGABRT', 'SIGILL', 'SIGTRAP'];

const UNCAUGHT_EXCEPTION = /^(?:Exception in thread|Unhandled exception|Uncaught) /;
const PANIC = /panic|assert|traceback|^fatal error: |^\s+(?:at |File ")/im;
const FATAL_LEVEL = /\b(?:fatal|panic|critical)\b/i;
const SHUTDOWN =
  /\b(?:exiting|shut(?:ting)? ?down|stopp(?:ed|ing)|terminat(?:ed|ing)|interrupted|SIGTERM|SIGINT)\b/i;
const FAILURE =
  /\berr|fatal|\bftl\b|fail|crit|corrupt|damag|mismatch|invalid|exception|cannot|could not|unable|timed? ?out|\blost\b/i;
const CONNECTION = /connect|\bdial\b|\bpeer\b|broken pipe/i;
const FATAL_MESSAGE = /fatal|panic|critical|assert|terminate called/i;

/** Decides whether an exit is a crash, for all kinds of tests and all worlds. Returns its excuse, or undefined for a crash. */
export function judgeExit(exit: Exit, circumstances: Circumstances): Excuse | undefined {
  const { disk = {}, permitted = [], isAwaited = false, others = [] } = circumstances;
  if (exit.isSignalledByParent) return { kind: 'parent-signal', text: 'its parent sent the signal' };
  if (isAwaited) return { kind: 'awaited', text: 'its start was awaited' };
  const causation =
    disk.error === undefined ? 'no' : followsFromDiskError(exit, disk.error.age, circumstances);
  if (causation === 'yes') return { kind: 'disk-error', text: disk.error!.text };
  if (disk.damage !== undefined) return { kind: 'corruption', text: disk.damage };
  const text = textOf(exit);
  const entry = permitted.find(({ says }) => text.search(says) >= 0);
  if (entry !== undefined) return { kind: 'permitted', text: entry.because };
  if (isMemoryError(exit)) return undefined;
  const other = others.find((excuse): excuse is Excuse => Boolean(excuse));
  if (other !== undefined || causation === 'no') return other;
  return { kind: 'disk-error', text: disk.error!.text, isDoubtful: true };
}

/**
 * Whether a process that was asked to shut down has failed. It may exit with 0, by a stop signal or with its code, or be killed.
 * Some servers, such as NATS, announce an ordinary shutdown and exit with 1.
 */
export function isCrashInShutdown(exit: Exit): boolean {
  const { code, signal, error } = exit;
  if (code === 1 && isDeliberate(exit) && announcesShutdown(exit)) return false;
  const signals = Object.entries({ ...STOP_SIGNALS, SIGKILL: 9 });
  const isSignalled = signals.some(([name, number]) => signal === name || code === 128 + number);
  return code !== 0 && (!isSignalled || namesMemoryError(error));
}

/** Errors before the shutdown began do not count, and neither do those about its connections. */
function announcesShutdown({ error, tail = [] }: Exit): boolean {
  const isOrdinary = (line: string) => SHUTDOWN.test(line) && !FAILURE.test(line);
  const start = tail.findIndex(isOrdinary);
  const during = start < 0 ? [] : tail.slice(start + 1);
  const isHarmless = (line: string) =>
    !FAILURE.test(line) || (CONNECTION.test(line) && !FATAL_MESSAGE.test(line));
  return isOrdinary(error) || (during.some(isOrdinary) && during.every(isHarmless));
}

/** Whether an exit shows no sign of a crash: no fatal signal, uncaught exception, panic or failed assertion. */
export function isDeliberate(exit: Exit): boolean {
  const { error, thrown } = exit;
  if (thrown !== undefined || crashSignalOf(exit) !== undefined) return false;
  return !UNCAUGHT_EXCEPTION.test(error) && !namesProgrammingError(error) && !PANIC.test(textOf(exit));
}

/** Whether an exit is a deliberate stop because of a disk error, which happened `age` ns before. */
function followsFromDiskError(
  exit: Exit,
  age: Nanos | null,
  { disk = {}, ignoresFailedChecks }: Circumstances,
): Causation {
  const { error, log = [], thrown } = exit;
  const isRecent = age !== null && age <= MAX_REACTION_TIME;
  // The kernel reports a disk error in a mapped file as SIGBUS.
  if (crashSignalOf(exit) === 'SIGBUS') return isRecent ? 'yes' : 'no';
  if (isMemoryError(exit)) return 'no';
  if (thrown?.isDiskError) return 'yes';
  const check = ignoresFailedChecks || namesProgrammingError(error) ? undefined : failedCheckIn(error, log);
  const mayPassOn = isRecent && exit.hasLoggedDiskError && disk.reaction !== 'unrelated';
  const asLogged = mayPassOn && !namesProgrammingError(error) ? passesOnFailure(error, check) : 'no';
  if (asLogged === 'yes') return asLogged;
  if (check !== undefined && isRecent) {
    const causation = FATAL_LEVEL.test(error) && namesDiskError(error) ? 'yes' : concernsDisk(check, disk);
    return causation === 'no' ? asLogged : causation;
  }
  if (!isStopOnError(exit, isRecent)) return asLogged;
  return exit.code === 0 && ![error, ...log].some(namesDiskError) ? 'possibly' : 'yes';
}

/** Judges an exit by its last message, and by whether a call has just failed. */
function isStopOnError(exit: Exit, isRecent: boolean): boolean {
  const { error, log = [], thrown } = exit;
  // An exception may wrap the disk error. Any other uncaught exception is not a deliberate stop.
  if (thrown !== undefined) return namesDiskError(error);
  if (UNCAUGHT_EXCEPTION.test(error) || namesProgrammingError(error))
    return !namesProgrammingError(error) && [error, ...log].some(namesDiskError);
  if (isRecent) return true;
  // Before an abort, a message that is not fatal may be long past.
  const isLastWords = FATAL_MESSAGE.test(error) && !error.startsWith(lastLineText(''));
  return namesDiskError(error) && (crashSignalOf(exit) === undefined || isLastWords);
}

function isMemoryError(exit: Exit): boolean {
  const signal = crashSignalOf(exit);
  return (signal !== undefined && !ABORT_SIGNALS.includes(signal)) || namesMemoryError(textOf(exit));
}

function textOf({ error, log = [] }: Exit): string {
  return [error, ...log].join('\n');
}
