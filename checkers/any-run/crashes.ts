import type { History } from '../../histories/history.ts';
import { NEMESIS } from '../../histories/op.ts';
import { lastLineText, programWordsIn, TOLERATED_CALLS } from '../../histories/recorded-texts.ts';
import type { Anomaly, Checker, OnlineChecker, Verdict } from '../checker.ts';
import { type Explanation, explained } from './explained.ts';
import { firstUnsupportedEnd, isUnsupportedEnd, UNSUPPORTED } from './unsupported.ts';

/** Functions with which a world records that a process ended without being killed by a fault. */
const CRASH = 'process/crash';
const EXIT = 'process/exit';
const STOP = 'process/stop';
/** The function that records a crash of a client's code, which runs in no process of its own. */
const CLIENT = 'client/crash';

/** A group of process terminations with the same cause: their errors and locations differ only in numbers. */
export interface Ends {
  /**
   * `mistake`: an uncaught exception or an unexpected exit; `purpose`: the program stopped itself; `fault`: an
   * injected fault explains it; `unsupported`: it used a feature that Momus does not support.
   */
  readonly why: 'mistake' | 'purpose' | 'fault' | 'unsupported';
  /** The error of the first of these terminations, in the program's own words. */
  readonly error: string;
  readonly at?: string | undefined;
  /** The error with its location and Momus's explanation. */
  readonly description: string;
  readonly stack: readonly string[];
  /** Index of the first event. */
  readonly first: number;
  /** Number of terminations per node. */
  readonly nodes: ReadonlyMap<string, number>;
  readonly count: number;
}

/**
 * Reports uncaught exceptions and unexpected server exits as `crashed`, one anomaly per cause, most frequent
 * first. Deliberate stops are listed in the notes, and exits caused by injected faults are only counted. A
 * crash on a feature that Momus does not support makes the verdict `unknown`.
 */
export function crashes({ stop }: CrashesOptions = {}): Checker {
  return {
    name: 'crashes',
    about: 'finds uncaught exceptions, and servers that exited unexpectedly',
    covers: [],
    check: (history) => checkCrashes(history, stop),
    online: watchCrashes,
  };
}

export interface CrashesOptions {
  /** The call with which a program should stop deliberately. A hint names it if a program threw its own error. */
  readonly stop?: string | undefined;
}

/** Errors that the JavaScript engine throws, which are never deliberate. */
const ENGINE_ERROR = /^(Type|Range|Reference|Syntax)Error\b/;

function checkCrashes(history: History, stop: string | undefined): Verdict {
  const ends = programEnds(history);
  const of = (why: Ends['why']) => ends.filter((group) => group.why === why);
  const total = (why: Ends['why']) => of(why).reduce((sum, { count }) => sum + count, 0);
  const anomalies = of('mistake').map(anomalyOf);
  const isThrown = of('mistake').some(({ error }) => !ENGINE_ERROR.test(error));
  const hint =
    stop === undefined || !isThrown ? [] : [`a program that ends on purpose calls ${stop}: that is no crash`];
  const unsupported =
    anomalies.length === 0 && total('unsupported') > 0 ? firstUnsupportedEnd(history) : null;
  return {
    checker: 'crashes',
    valid: unsupported === null ? anomalies.length === 0 : 'unknown',
    ...(unsupported && { reason: unsupported.reason, code: UNSUPPORTED }),
    anomalies,
    counts: { crashed: total('mistake'), stopped: total('purpose'), expected: total('fault') },
    vacuous: [],
    notes: [
      ...of('purpose').map(({ nodes, description }) => `${timesOf(nodes, 'stopped')}: ${description}`),
      ...hint,
    ],
  };
}

/** Groups the recorded ends of programs by cause, the most frequent first. */
export function programEnds(history: History): readonly Ends[] {
  const groups = new Map<string, Group>();
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] !== NEMESIS) continue;
    const end = endOf(history.fName(i), history.value(i), history.error(i));
    if (end !== undefined) count(groups, end, history.node(i) ?? sourceOf(history.fName(i)), i);
  }
  return [...groups.values()].sort((a, b) => b.count - a.count || a.first - b.first);
}

interface Group extends Ends {
  readonly nodes: Map<string, number>;
  count: number;
}

function watchCrashes(): OnlineChecker {
  return {
    observe({ f, value, error, process, node, index }) {
      const end = process === 'nemesis' ? endOf(f, value, error) : undefined;
      if (end?.why !== 'mistake') return null;
      return anomalyOf({ ...end, first: index, nodes: new Map([[node ?? sourceOf(f), 1]]) });
    },
  };
}

/** A crash loop is this many crashes with one cause, each within `LOOP_GAP` ns of the previous one. */
const LOOP_CRASHES = 3;
const LOOP_GAP = 15e9;

/** Finds a server that crashes in the same way at each restart. The run is invalid already, and more restarts would only cost time. */
export function watchCrashLoops(): OnlineChecker {
  const streaks = new Map<
    string,
    { readonly cause: string; readonly time: number; readonly count: number }
  >();
  return {
    observe({ f, value, error, process, node, index, time }) {
      const end = process === 'nemesis' ? endOf(f, value, error) : undefined;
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

type End = Pick<Ends, 'why' | 'error' | 'at' | 'description' | 'stack'>;

/** Parses an event that records the end of a process. Returns undefined for other events. */
function endOf(f: string, value: unknown, error = 'an unknown error'): End | undefined {
  if (f === STOP) return { why: 'purpose', error: String(value), description: String(value), stack: [] };
  if (f !== CRASH && f !== EXIT && f !== CLIENT) return undefined;
  const end = (value ?? {}) as EndValue;
  const { at, stack = [], expected, log = [], process = 'a server' } = end;
  const why = isUnsupportedEnd(f, error) ? 'unsupported' : expected === undefined ? 'mistake' : 'fault';
  const own = withoutTolerated(error, log);
  const description = explained(own, end);
  if (f === EXIT)
    return {
      why,
      error: `${process}: ${programWordsIn(own)}`,
      description: `${process}: ${description}`,
      stack: log,
    };
  return {
    why,
    error: own,
    at: at ?? undefined,
    description: at ? `${description} at ${at}` : description,
    stack: stack.map((frame) => `at ${frame}`),
  };
}

/** Momus appends a line about the unsupported calls that a failed program had tolerated. The program's own last line says more. */
function withoutTolerated(error: string, log: readonly string[]): string {
  return error.startsWith(lastLineText(TOLERATED_CALLS)) ? lastLineText(log.at(-2)) : error;
}

/** Source of a crash whose event names no node. */
function sourceOf(f: string): string {
  return f === CLIENT ? 'a client' : 'a program';
}

/** The value of an event with which a world records the end of a program. */
interface EndValue extends Explanation {
  /** For a crash, its source location and stack trace. */
  readonly at?: string | null;
  readonly stack?: readonly string[];
  /** The injected fault that explains the end. */
  readonly expected?: string;
  /** For an exit, the name of the process and the log lines that explain it. */
  readonly process?: string;
  readonly log?: readonly string[];
}

/** Grouping key: equal for terminations whose errors and locations differ only in numbers. */
function causeOf({ why, error, at }: End): string {
  return `${why} ${error} ${at}`.replace(/0x[\da-f]+|\d+/gi, '#');
}

function count(groups: Map<string, Group>, end: End, node: string, index: number): void {
  const kind = causeOf(end);
  let group = groups.get(kind);
  if (group === undefined) {
    group = { ...end, first: index, nodes: new Map(), count: 0 };
    groups.set(kind, group);
  }
  group.count++;
  group.nodes.set(node, (group.nodes.get(node) ?? 0) + 1);
}

function anomalyOf({ error, at, description, stack, first, nodes }: Omit<Ends, 'count'>): Anomaly {
  const message = `${timesOf(nodes, 'crashed')}: ${description}`;
  return { kind: 'crashed', message, ops: [first], error, ...(at && { at }), stack };
}

/** `n1 crashed 3 times, n2 once`. */
function timesOf(nodes: ReadonlyMap<string, number>, ended: string): string {
  const times = (n: number) => (n === 1 ? 'once' : `${n} times`);
  return [...nodes]
    .sort(([a], [b]) => a.length - b.length || (a < b ? -1 : 1))
    .map(([node, n], i) => `${node} ${i === 0 ? `${ended} ` : ''}${times(n)}`)
    .join(', ');
}
