import { crashSignalOf, type ExcuseFields, fatalSignalOf } from '../../histories/excuses.ts';
import type { History } from '../../histories/history.ts';
import { NEMESIS, type Op } from '../../histories/op.ts';
import { lastLineText, programWordsIn, TOLERATED_CALLS } from '../../histories/recorded-texts.ts';
import { blindSpot, blindSpotVerdictFields } from '../blind-spot.ts';
import type { Anomaly, BlindSpot, Checker, OnlineChecker, Verdict } from '../checker.ts';
import { requireKnownOptions } from '../known-options.ts';
import { damagedFilesNamedBy } from './damaged-files.ts';
import { errorPattern } from './errors.ts';
import { type Explanation, explained } from './explained.ts';
import { crashBeforeRestarts } from './failed-restarts.ts';
import { withLegacyExcuse } from './legacy-excuses.ts';
import { withoutLogPrefix } from './log-prefix.ts';
import { firstUnsupportedEnd, isUnsupportedEnd, UNSUPPORTED } from './unsupported.ts';

/** Event names (`f`) that a world records when a process ends without being killed by a fault. */
const CRASH = 'process/crash';
const EXIT = 'process/exit';
const STOP = 'process/stop';
/** Event name for a crash in client code, which has no process of its own. */
const CLIENT = 'client/crash';

/** A group of process terminations with the same cause: they have the same stack frames, and their errors differ only in numbers. */
export interface Ends {
  /**
   * The cause. `mistake`: an uncaught exception or an unexpected exit. `purpose`: the program stopped deliberately.
   * `fault`: an injected fault explains the termination. `unsupported`: the program used a feature that Momus does not
   * support.
   */
  readonly why: 'mistake' | 'purpose' | 'fault' | 'unsupported';
  /** The error message that the program gave at the first of these terminations. */
  readonly error: string;
  readonly formerError?: Anomaly['formerError'];
  /** Set for a crash without a message, whose `error` is only its last output. */
  readonly site?: { readonly error: string; readonly frames: readonly string[] } | undefined;
  readonly at?: string | undefined;
  /** The error with its location and Momus's explanation. */
  readonly description: string;
  /** For an excused termination, the reason. Absent if the test itself received an ordinary failure of its command. */
  readonly excuse?: string | undefined;
  /** Whether the excuse of any of these terminations is uncertain. */
  readonly isDoubtful?: boolean | undefined;
  /** Whether only a child process of the program ended. */
  readonly isChild?: boolean | undefined;
  readonly stack: readonly string[];
  /** Index of the first event. */
  readonly first: number;
  /** Indices of all events. */
  readonly events: readonly number[];
  /** Whether a signal such as SIGSEGV ended the process. */
  readonly hasCrashSignal?: boolean;
  /** Number of terminations per node. */
  readonly nodes: ReadonlyMap<string, number>;
  readonly count: number;
}

/**
 * Reports uncaught exceptions and unexpected server exits as `crashed`, one anomaly per cause, the earliest
 * first. Deliberate stops and excused exits are listed in the notes. A
 * crash on a feature that Momus does not support makes the verdict `unknown`.
 */
export function crashes(options: CrashesOptions = {}): Checker {
  requireKnownOptions('crashes', options, { stop: 0 });
  const { stop } = options;
  return {
    name: 'crashes',
    about: 'finds uncaught exceptions, and servers that exited unexpectedly',
    covers: [],
    check: (history) => checkCrashes(history, stop),
    online: watchCrashes,
  };
}

export interface CrashesOptions {
  /** The function that a program should call to stop deliberately. If a program threw its own error, a hint suggests it. */
  readonly stop?: string | undefined;
}

/** Errors that the JavaScript engine throws, which are never deliberate. */
const ENGINE_ERROR = /^(Type|Range|Reference|Syntax)Error\b/;

/** The number of crashes after the first that the notes describe. */
const MAX_LATER_CRASHES = 5;

const STACKS_HINT =
  'to see where a traced program was when it received the signal, add --stacks to the replay command';

function checkCrashes(history: History, stop: string | undefined): Verdict {
  const ends = programEnds(history);
  const withCause = (why: Ends['why']) => ends.filter((group) => group.why === why);
  const total = (why: Ends['why']) => withCause(why).reduce((sum, { count }) => sum + count, 0);
  const mistakes = withCause('mistake').sort((a, b) => a.first - b.first);
  const ofServers = mistakes.filter(({ isChild }) => !isChild);
  const anomalies = mistakes.map((group): Anomaly => {
    const origin = group.isChild ? undefined : crashBeforeRestarts(group, ofServers, history);
    return {
      ...anomalyOf(group),
      ...(group.count > 1 && { times: group.count }),
      ...(origin && origin.first < group.first && { restartAfter: origin.first }),
    };
  });
  const hasThrownOwnError = withCause('mistake').some(({ error }) => !ENGINE_ERROR.test(error));
  const hint =
    stop === undefined || !hasThrownOwnError
      ? []
      : [`a program that ends on purpose calls ${stop}: that is no crash`];
  const excused = ends.filter(({ why, excuse }) => why === 'fault' && excuse !== undefined);
  const damaged = withCause('mistake').flatMap((end) => damagedFilesNamedBy(end, history));
  const unsupported =
    anomalies.length === 0 && total('unsupported') > 0 ? firstUnsupportedEnd(history) : null;
  return {
    checker: 'crashes',
    valid: unsupported === null ? anomalies.length === 0 : 'unknown',
    ...(unsupported && { reason: unsupported.reason, code: UNSUPPORTED }),
    anomalies,
    counts: { crashed: total('mistake'), stopped: total('purpose'), expected: total('fault') },
    ...blindSpotVerdictFields(excused.filter(({ isDoubtful }) => isDoubtful).map(doubtAbout)),
    ...(excused.length > 0 && {
      excused: excused.map(({ excuse, description }) => `${excuse}: ${description}`),
    }),
    ...(damaged.length > 0 && { details: { damagedFiles: damaged.map(({ file }) => file) } }),
    notes: [
      ...anomalies.slice(1, 1 + MAX_LATER_CRASHES).map(laterCrash),
      ...new Set(
        damaged.map(
          ({ node, file }) =>
            `hint: ${node} lost unsynced changes of ${file} before it crashed, and the error seems to name that file`,
        ),
      ),
      ...excused.map(
        ({ nodes, excuse, description }) =>
          `excused, since ${excuse}: ${describeCounts(nodes, 'exited')}: ${description}`,
      ),
      ...withCause('mistake')
        .filter(({ isChild }) => isChild)
        .slice(0, 1)
        .map(mayEndHint),
      ...withCause('purpose').map(
        ({ nodes, description }) => `${describeCounts(nodes, 'stopped')}: ${description}`,
      ),
      ...hint,
      ...(ends.some(({ why, hasCrashSignal }) => hasCrashSignal && why !== 'unsupported')
        ? [STACKS_HINT]
        : []),
    ],
  };
}

/** The limitation of the worlds that run real programs without tracing them. */
export const UNSEEN_CHILDREN: Verdict = {
  checker: 'tracing',
  valid: true,
  anomalies: [],
  counts: {},
  vacuous: [],
  limits: [
    'in real time, the crash of a child process is missed unless its program reports it; use --world virtual',
  ],
};

function doubtAbout({ excuse, description, stack }: Ends): BlindSpot {
  // Python prints the condition only in its traceback.
  const source = stack.findLast((line) => /^\s+assert\b/.test(line))?.trim();
  const check =
    source === undefined || description.includes(source) ? description : `${description} (${source})`;
  return blindSpot(
    'excused-assertion',
    `a program's exit was excused because ${excuse}, but it may be unrelated: ${check}`,
  );
}

function mayEndHint({ error }: Ends): string {
  const says = /child process was ended by \w+/.exec(error)?.[0] ?? 'MESSAGE';
  return `if a child process is meant to end this way, permit it in the deployment or the test's options: mayEnd: [{ says: /${says}/, because: 'REASON' }]`;
}

/** Groups the recorded process terminations by cause, most frequent first. */
export function programEnds(history: History): readonly Ends[] {
  const groups = new Map<string, Group>();
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] !== NEMESIS) continue;
    const end = parseTermination(history.fName(i), history.value(i), history.error(i));
    if (end !== undefined) addToGroup(groups, end, history.node(i) ?? sourceOf(history.fName(i)), i);
  }
  return [...groups.values()].sort((a, b) => b.count - a.count || a.first - b.first);
}

interface Group extends Ends {
  readonly nodes: Map<string, number>;
  readonly events: number[];
  count: number;
  isDoubtful?: boolean | undefined;
}

function watchCrashes(): OnlineChecker {
  return {
    observe({ f, value, error, process, node, index }) {
      const end = process === 'nemesis' ? parseTermination(f, value, error) : undefined;
      if (end?.why !== 'mistake') return null;
      return anomalyOf({ ...end, first: index, nodes: new Map([[node ?? sourceOf(f), 1]]) });
    },
  };
}

/** A crash loop is this many crashes with the same cause, each within `LOOP_GAP` ns of the previous crash. */
const LOOP_CRASHES = 3;
const LOOP_GAP = 15e9;

/**
 * Detects a server that crashes in the same way after each restart, so that the run, which has already failed, can
 * stop early.
 */
export function watchCrashLoops(): OnlineChecker {
  const streaks = new Map<
    string,
    { readonly cause: string; readonly time: number; readonly count: number }
  >();
  return {
    observe({ f, value, error, process, node, index, time }) {
      const end = process === 'nemesis' ? parseTermination(f, value, error) : undefined;
      if (end?.why !== 'mistake' || node === undefined) return null;
      const cause = causeOf(end);
      const last = streaks.get(node);
      const count = last?.cause === cause && time - last.time <= LOOP_GAP ? last.count + 1 : 1;
      streaks.set(node, { cause, time, count });
      return count < LOOP_CRASHES
        ? null
        : anomalyOf({ ...end, first: index, nodes: new Map([[node, count]]) });
    },
  };
}

/** Returns a function that receives each event, and says whether it is at least the third crash of any server with one cause. */
export function watchRepeatedCrashes(): (event: Op) => boolean {
  const counts = new Map<string, number>();
  return ({ f, value, error, process, node }) => {
    const end = process === 'nemesis' ? parseTermination(f, value, error) : undefined;
    if (end?.why !== 'mistake' || node === undefined) return false;
    const count = (counts.get(causeOf(end)) ?? 0) + 1;
    counts.set(causeOf(end), count);
    return count >= LOOP_CRASHES;
  };
}

type Termination = Omit<Ends, 'first' | 'events' | 'nodes' | 'count'>;

/** Parses an event that records the end of a process. Returns undefined for other events. */
function parseTermination(f: string, value: unknown, error = 'an unknown error'): Termination | undefined {
  if (f === STOP) return { why: 'purpose', error: String(value), description: String(value), stack: [] };
  if (f !== CRASH && f !== EXIT && f !== CLIENT) return undefined;
  const end = (value ?? {}) as TerminationValue;
  const { at, stack = [], log = [], process = 'a server', isChild, isDoubtful, frames } = end;
  const { expected, excuse: kind } = withLegacyExcuse(end, error);
  const why = isUnsupportedEnd(f, error) ? 'unsupported' : expected === undefined ? 'mistake' : 'fault';
  const excuse = kind === 'awaited' && crashSignalOf(end) === undefined ? undefined : expected;
  const programError = withoutTolerated(error, log);
  const description = explained(
    f === EXIT ? withoutLogPrefix(programError, lastLineText('')) : programError,
    end,
  );
  const signal = fatalSignalOf(end);
  // A crash handler may exit with the code for success.
  const exited = end.code === 0 && why === 'mistake' ? ' exited with code 0' : '';
  const ended = signal === undefined || description.includes(signal) ? exited : ` was ended by ${signal}`;
  const place = frames?.length ? ` in ${frames.join(' < ')}` : '';
  const site = frames && {
    error: isChild || end.formerError ? `${process}: ${error}` : `${process} was ended by ${signal}`,
    frames,
  };
  if (f === EXIT)
    return {
      why,
      excuse,
      isDoubtful,
      isChild,
      hasCrashSignal: crashSignalOf(end) !== undefined,
      error: `${process}: ${programWordsIn(programError)}`,
      ...(end.formerError !== undefined && { formerError: `${process}: ${programWordsIn(end.formerError)}` }),
      ...(site && { site }),
      description:
        ended === '' ? `${process}: ${description}${place}` : `${process}${ended}${place}: ${description}`,
      stack: log,
    };
  return {
    why,
    excuse,
    isDoubtful,
    error: programError,
    at: at ?? undefined,
    description: at ? `${description} at ${at}` : description,
    stack: stack.map((frame) => `at ${frame}`),
  };
}

/**
 * Returns the program's own last log line if `error` only quotes the line that Momus appended about tolerated
 * unsupported calls.
 */
function withoutTolerated(error: string, log: readonly string[]): string {
  return error.startsWith(lastLineText(TOLERATED_CALLS)) ? lastLineText(log.at(-2)) : error;
}

/** Source of a crash whose event names no node. */
function sourceOf(f: string): string {
  return f === CLIENT ? 'a client' : 'a program';
}

/** The value of an event that records a process termination. */
interface TerminationValue extends Explanation, ExcuseFields {
  /** For a crash, its source location and stack trace. */
  readonly at?: string | null;
  readonly stack?: readonly string[];
  readonly isChild?: boolean;
  /** For an exit, the name of the process and the log lines that explain it. */
  readonly process?: string;
  readonly formerError?: string;
  readonly frames?: readonly string[];
  readonly log?: readonly string[];
  readonly code?: number | null;
  readonly signal?: string | null;
}

/** Grouping key: equal for terminations whose errors and locations differ only in numbers. */
function causeOf({ why, excuse, error, at }: Termination): string {
  return errorPattern(`${why} ${excuse} ${error} ${at}`);
}

/** The part of a stack frame of JavaScript, Java, .NET, Python or Go that does not vary between crashes at one place. */
const FRAME = /^\s*(?:at |File ").*|^[\w./%-][\w/%-]*\.\S+(?=\(.*\)$)/;

function addToGroup(groups: Map<string, Group>, end: Termination, node: string, index: number): void {
  // Different bugs can have the same message.
  const frames = end.site?.frames ?? end.stack.flatMap((line) => FRAME.exec(line) ?? []);
  const cause = [causeOf({ ...end, ...end.site }), ...frames].join('\n');
  let group = groups.get(cause);
  if (group === undefined) {
    group = { ...end, first: index, events: [], nodes: new Map(), count: 0 };
    groups.set(cause, group);
  }
  group.count++;
  group.events.push(index);
  group.isDoubtful ||= end.isDoubtful;
  group.nodes.set(node, (group.nodes.get(node) ?? 0) + 1);
}

function anomalyOf({
  error,
  formerError,
  site,
  at,
  description,
  stack,
  first,
  nodes,
}: Omit<Ends, 'events' | 'count'>): Anomaly {
  const message = `${describeCounts(nodes, 'crashed')}: ${description}`;
  return {
    kind: 'crashed',
    message,
    ops: [first],
    error,
    ...(formerError && { formerError }),
    ...(site && { ...site, formerError: formerError ?? error }),
    ...(at && { at }),
    stack,
  };
}

/** A report shows only the first crash in full. */
function laterCrash({ restartAfter, message }: Anomaly): string {
  return `${restartAfter === undefined ? 'another crash' : 'then the restarts failed'}: ${message}`;
}

/** Formats the terminations per node: `n1 crashed 3 times, n2 once`. */
function describeCounts(nodes: ReadonlyMap<string, number>, verb: string): string {
  const times = (n: number) => (n === 1 ? 'once' : `${n} times`);
  return [...nodes]
    .sort(([a], [b]) => a.length - b.length || (a < b ? -1 : 1))
    .map(([node, n], i) => `${node} ${i === 0 ? `${verb} ` : ''}${times(n)}`)
    .join(', ');
}
