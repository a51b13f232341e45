import type { History } from '../../histories/history.ts';
import { INVOKE, NEMESIS, type Op } from '../../histories/op.ts';
import { laidOut } from '../../histories/text/laid-out.ts';
import type { Anomaly, Checker, OnlineChecker, Verdict } from '../checker.ts';
import { formatTime } from '../history/describe.ts';
import { operationsAbout } from '../history/subjects.ts';

/** The function that records a promise of a function test. */
export const PROMISE = 'promise';

/** For each kind of promise what is true of one as long as no run has come to it. Null: that is as it should be. */
const UNREACHED = {
  always: 'was never checked',
  eventually: 'was never checked',
  sometimes: 'never happened',
  reachable: 'was never reached',
  unreachable: null,
} as const;

/** Predicates for broken ones. */
const BROKEN = {
  always: 'did not hold',
  eventually: 'had not come true',
  unreachable: 'was reached',
} as const;

/** The value of such an event: the promise held, or it did not, or it only stands in the code. */
export interface Said {
  readonly promise: keyof typeof UNREACHED;
  readonly name: string;
  readonly held?: boolean;
  /** How close a `sometimes` that did not hold has come. */
  readonly closeness?: number;
  readonly details?: string;
  /** Its place in the code. */
  readonly at?: string;
  /** How long before it had last held, ns; absent where no check found that. */
  readonly heldBefore?: number;
}

const MAX_VALUES = 8;

/** The most operations that are shown of the time in which a promise broke. */
const MAX_OPERATIONS = 8;

/**
 * Checks the invariants declared with `always`, `eventually` and `sometimes`. A violated invariant is
 * reported as an anomaly under its own name. `sometimes` never causes a violation; `reached` records whether
 * the event happened.
 */
export function promises(): Checker {
  return {
    name: 'promises',
    about: 'finds violations of the invariants declared with always and eventually',
    covers: [],
    check: checkPromises,
    online: watchPromises,
  };
}

function checkPromises(history: History): Verdict {
  const anomalies: Anomaly[] = [];
  const reached = new Map<string, boolean>();
  const names = new Map<string, string>();
  const held = new Map<string, number>();
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] !== NEMESIS || history.fName(i) !== PROMISE) continue;
    const said = history.value(i) as Said;
    const { promise, name } = said;
    const unreached = UNREACHED[promise];
    if (unreached !== null) {
      const never = `"${name}" ${unreached}`;
      const isReached = promise === 'sometimes' ? said.held === true : said.held !== undefined;
      reached.set(never, isReached || reached.get(never) === true);
      if (reached.get(never)) names.delete(never);
      else names.set(never, `unreached:${name}`);
    }
    const time = history.time[i]!;
    if (isBroken(said)) {
      const anomaly = anomalyOf(said, { index: i, time, node: history.node(i) });
      const since = said.heldBefore === undefined ? (held.get(name) ?? 0) : time - said.heldBefore;
      const isOfMoments = promise === 'always';
      // A final check has never held, so the latest operations have nothing to do with it.
      const about = isOfMoments && since > 0 ? [] : operationsAbout(history, i);
      const ops = about.length > 0 || !isOfMoments ? about : operationsFrom(history, since, i);
      anomalies.push({ ...anomaly, ...(isOfMoments && { since }), ops: [...ops, i] });
    } else if (said.held) held.set(name, time);
  }
  return {
    checker: 'promises',
    valid: anomalies.length === 0,
    anomalies,
    counts: { promises: reached.size, broken: anomalies.length },
    vacuous: [],
    reached: Object.fromEntries(reached),
    ...(names.size > 0 && { names: Object.fromEntries(names) }),
  };
}

/** The last operations that were under way or answered after `since` and before an event. */
function operationsFrom(history: History, since: number, before: number): number[] {
  const found: number[] = [];
  for (let i = before - 1; i >= 0 && history.time[i]! > since && found.length < MAX_OPERATIONS; i--) {
    const isWhole = history.type[i] === INVOKE && history.pair[i]! >= 0 && history.pair[i]! < before;
    if (history.process[i] !== NEMESIS && !isWhole) found.push(i);
  }
  return found.reverse();
}

/** Texts and numbers of several letters in the details of a promise: names of orders, balances ... */
function valuesIn(details: string): string[] {
  const found = [...details.matchAll(/'((?:[^'\\\n]|\\.)+)'|"((?:[^"\\\n]|\\.)+)"|(-?\d+(?:\.\d+)?)/g)];
  const texts = found.map(([, ...groups]) => groups.find((group) => group !== undefined)!);
  return [...new Set(texts)].filter((text) => text.length > 1).slice(0, MAX_VALUES);
}

function watchPromises(): OnlineChecker {
  return {
    observe(op) {
      if (op.process !== 'nemesis' || op.f !== PROMISE) return null;
      const said = op.value as Said;
      return isBroken(said) ? anomalyOf(said, op) : null;
    },
  };
}

function isBroken({ promise, held }: Said): boolean {
  return held === false && promise !== 'sometimes';
}

function anomalyOf(
  { promise, name, details, at }: Said,
  { index, time, node }: Pick<Op, 'index' | 'time' | 'node'>,
): Anomaly {
  const when = formatTime(time);
  const what = BROKEN[promise as keyof typeof BROKEN];
  const where = `${node === undefined ? '' : ` on ${node}`}${at === undefined ? '' : `, ${at}`}`;
  const message = `"${name}" ${what} at ${when}${where}`;
  if (details === undefined) return { kind: name, message, ops: [index] };
  const values = valuesIn(details);
  const lines = laidOut(details);
  // What fits a sentence stands in it.
  if (lines.length === 1) return { kind: name, message: `${message}: ${details}`, ops: [index], values };
  return { kind: name, message, ops: [index], values, stack: lines };
}
