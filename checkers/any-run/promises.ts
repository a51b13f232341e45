import type { History } from '../../histories/history.ts';
import { INVOKE, NEMESIS, type Op } from '../../histories/op.ts';
import { displayLines } from '../../histories/text/display-lines.ts';
import { type Goal, goalVerdictFields } from '../blind-spot.ts';
import type { Anomaly, Checker, OnlineChecker, Verdict } from '../checker.ts';
import { NEVER_CHECKED } from '../glossary/blind-spots.ts';
import { formatTime } from '../history/describe.ts';
import { operationsAbout } from '../history/subjects.ts';
import { requireNoOptions } from '../known-options.ts';

/** Event name (`f`) that records an invariant of a function test. The stored format calls an invariant a "promise". */
export const INVARIANT_EVENT = 'promise';

/** For each kind of invariant, the message to show if no run reaches it. Null if it should never be reached. */
const UNREACHED_TEXT = {
  always: NEVER_CHECKED,
  eventually: NEVER_CHECKED,
  sometimes: 'never happened',
  reachable: 'was never reached',
  unreachable: null,
} as const;

/** For each kind of invariant, the message if it is violated. */
const VIOLATION_TEXT = {
  always: 'did not hold',
  eventually: 'had not come true',
  unreachable: 'was reached',
} as const;

/** The value of an invariant's event. `held` is absent if the invariant was only declared, not evaluated. */
export interface InvariantRecord {
  readonly promise: keyof typeof UNREACHED_TEXT;
  readonly name: string;
  readonly held?: boolean;
  /** For a `sometimes` that did not hold, how close it came to holding. */
  readonly closeness?: number;
  readonly details?: string;
  /** The invariant's source location. */
  readonly at?: string;
  /** Time in ns since the invariant last held, if known. */
  readonly heldBefore?: number;
}

const MAX_VALUES = 8;

/** Maximum number of operations shown from the interval in which an invariant broke. */
const MAX_OPERATIONS = 8;

/**
 * Checks the invariants declared with `always`, `eventually` and `sometimes`. A violated invariant is
 * reported as an anomaly under its own name. `sometimes` never causes a violation; `reached` records whether
 * the event happened.
 */
export function promises(options?: never): Checker {
  requireNoOptions('promises', options);
  return {
    name: 'promises',
    about: 'finds violations of the invariants declared with always and eventually',
    covers: [],
    check: checkInvariants,
    online: watchPromises,
  };
}

function checkInvariants(history: History): Verdict {
  const anomalies: Anomaly[] = [];
  /** By the kind and the name of the invariant. */
  const goals = new Map<string, Goal>();
  const lastHeldAt = new Map<string, number>();
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] !== NEMESIS || history.fName(i) !== INVARIANT_EVENT) continue;
    const record = history.value(i) as InvariantRecord;
    const { promise, name } = record;
    const unreached = UNREACHED_TEXT[promise];
    const key = `${promise} ${name}`;
    if (unreached !== null && !goals.get(key)?.isReached) {
      const isReached = promise === 'sometimes' ? record.held === true : record.held !== undefined;
      goals.set(key, { name: `unreached:${name}`, text: `"${name}" ${unreached}`, isReached });
    }
    const time = history.time[i]!;
    if (isViolated(record)) {
      const anomaly = anomalyOf(record, { index: i, time, node: history.node(i) });
      const since = record.heldBefore === undefined ? (lastHeldAt.get(name) ?? 0) : time - record.heldBefore;
      const isAlways = promise === 'always';
      // If an `always` held earlier, show the operations since then. An invariant that never held, such as a final check,
      // is unrelated to the latest operations, so prefer the operations that its details mention.
      const mentionedOps = isAlways && since > 0 ? [] : operationsAbout(history, i);
      const ops = mentionedOps.length > 0 || !isAlways ? mentionedOps : operationsFrom(history, since, i);
      anomalies.push({ ...anomaly, ...(isAlways && { since }), ops: [...ops, i] });
    } else if (record.held) lastHeldAt.set(name, time);
  }
  const coverage = goalVerdictFields([...goals.values()]);
  return {
    checker: 'promises',
    valid: anomalies.length === 0,
    anomalies,
    counts: { promises: Object.keys(coverage.reached!).length, broken: anomalies.length },
    vacuous: [],
    ...coverage,
  };
}

/** Returns the last operations that have an event after the time `since` and before the event index `before`. */
function operationsFrom(history: History, since: number, before: number): number[] {
  const found: number[] = [];
  for (let i = before - 1; i >= 0 && history.time[i]! > since && found.length < MAX_OPERATIONS; i--) {
    const hasCompleted = history.type[i] === INVOKE && history.pair[i]! >= 0 && history.pair[i]! < before;
    if (history.process[i] !== NEMESIS && !hasCompleted) found.push(i);
  }
  return found.reverse();
}

/**
 * Extracts the strings and numbers of at least two characters from an invariant's details, such as ids and
 * balances.
 */
function valuesIn(details: string): string[] {
  const found = [
    ...details.matchAll(/(?<!\\)'((?:[^'\\\n]|\\.)+)'|(?<!\\)"((?:[^"\\\n]|\\.)+)"|(-?\d+(?:\.\d+)?)/g),
  ];
  const texts = found.map(([, ...groups]) => groups.find((group) => group !== undefined)!);
  return [...new Set(texts)].filter((text) => text.length > 1).slice(0, MAX_VALUES);
}

function watchPromises(): OnlineChecker {
  return {
    observe(op) {
      if (op.process !== 'nemesis' || op.f !== INVARIANT_EVENT) return null;
      const record = op.value as InvariantRecord;
      return isViolated(record) ? anomalyOf(record, op) : null;
    },
  };
}

function isViolated({ promise, held }: InvariantRecord): boolean {
  return held === false && promise !== 'sometimes';
}

function anomalyOf(
  { promise, name, details, at }: InvariantRecord,
  { index, time, node }: Pick<Op, 'index' | 'time' | 'node'>,
): Anomaly {
  const when = formatTime(time);
  const violation = VIOLATION_TEXT[promise as keyof typeof VIOLATION_TEXT];
  const where = `${node === undefined ? '' : ` on host ${node}`}${at === undefined ? '' : ` (${at})`}`;
  const message = `"${name}" ${violation} at ${when}${where}`;
  if (details === undefined) return { kind: name, message, ops: [index] };
  const values = valuesIn(details);
  const lines = displayLines(details);
  // Single-line details go into the message.
  if (lines.length === 1) return { kind: name, message: `${message}: ${details}`, ops: [index], values };
  return { kind: name, message, ops: [index], values, stack: lines };
}
