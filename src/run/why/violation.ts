import type { Anomaly, Verdict } from '../../../checkers/checker.ts';
import { faultsOf } from '../../../checkers/history/fault-spans.ts';
import type { History } from '../../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../../histories/op.ts';
import { HEAL } from '../../core/controller/interpreter.ts';
import { type Nanos, SECOND } from '../../core/world/nanos.ts';
import { crashesFirst, eventOf, violationTime } from '../../report/violation-time.ts';
import { type Failure, isLike, likeFirst } from '../shrink/shrink-run.ts';

/** The violation of a run for which a cause is looked for. */
export interface Violation extends Failure {
  /** When the operation began whose end completed the proof. */
  readonly begun: Nanos;
  /** When its proof was complete, final reads left aside. */
  readonly complete: Nanos;
  /** The time of the violation, as reports give it. A write may be lost long after it was acknowledged. */
  readonly shown: Nanos;
  readonly anomaly: Anomaly;
  /** The period in which the proof must be complete in another run to count as the same violation; `after` is exclusive. */
  readonly period: { readonly after: Nanos; readonly until: Nanos };
}

/** How much later the proof may be complete in another future, which still counts as the same violation: the operations that show it come by chance. */
export const LATER: Nanos = 2 * SECOND;

/** The violation that reports of a run show first. */
export function violationOf(verdicts: readonly Verdict[], history: History): Violation {
  const failure = likeFirst({ verdicts: verdicts.toSorted(crashesFirst) });
  const proofs = proofsOf(failure, verdicts, history);
  const first = proofs[0]!;
  // Much earlier violations of the same kind have their own causes.
  const earlier = proofs.map(({ complete }) => complete).filter((time) => time < first.complete - LATER);
  const until = isFinalCheck(first.anomaly, history) ? Number.POSITIVE_INFINITY : first.complete + LATER;
  return { ...failure, ...first, period: { after: Math.max(-1, ...earlier), until } };
}

/** Whether a violation is a check that failed after the last fault and had never held. Other randomness may move it by any amount of time. */
function isFinalCheck(anomaly: Anomaly, history: History): boolean {
  const event = eventOf(anomaly, history);
  if (event === undefined || anomaly.kind === 'crashed' || anomaly.since) return false;
  return faultsOf(history).spans.every(({ to }) => to < event);
}

/** Whether the verdicts of a future show the same violation, and not one that came later by further bad luck. */
export function isShown(violation: Violation, verdicts: readonly Verdict[], history: History): boolean {
  const { after, until } = violation.period;
  return proofsOf(violation, verdicts, history).some(({ complete }) => complete > after && complete <= until);
}

function proofsOf(failure: Failure, verdicts: readonly Verdict[], history: History) {
  const healed = healedAt(history);
  const operations = new OperationsByValue(history, healed);
  return verdicts
    .filter(({ checker }) => checker === failure.checker)
    .flatMap(({ anomalies }) => anomalies)
    .filter((anomaly) => isLike(failure, anomaly))
    .map((anomaly) => ({ anomaly, ...proofTimes(anomaly, history, { healed, operations }) }));
}

function proofTimes(
  { ops, entries = [] }: Anomaly,
  history: History,
  { healed, operations }: { readonly healed: Nanos; readonly operations: OperationsByValue },
) {
  const shown = violationTime({ ops }, history);
  // Operations beside a failed check or a crash are only its context.
  if (ops.length === 0 || eventOf({ ops }, history) !== undefined)
    return { begun: shown, complete: shown, shown };
  // Where the proof is in the logs of nodes, it is about the operations whose elements stand there.
  const logged = entries.flatMap(({ event, place }) =>
    operations.about((history.value(event) as readonly unknown[] | null)?.[place]),
  );
  const early = [...ops, ...logged].filter((i) => history.time[i]! < healed);
  const endOf = (i: number) => history.time[Math.max(i, history.pair[i]!)]!;
  const complete = Math.max(...(early.length === 0 ? ops : early).map(endOf));
  const last = ops.find((i) => endOf(i) === shown)!;
  const begun = Math.min(history.time[last]!, history.time[history.pair[last]!] ?? Number.POSITIVE_INFINITY);
  return { begun, complete, shown };
}

/** Operations of clients before the final reads, by what they asked and what they were answered. */
class OperationsByValue {
  /** The last operation with a value, by its JSON. */
  private readonly last = new Map<string, number>();
  /** Values that more than one operation has: `attack` says nothing, the number of a council does. */
  private readonly shared = new Set<string>();

  constructor(history: History, until: Nanos) {
    for (let i = 0; i < history.length && history.time[i]! < until; i++) {
      if (history.type[i] !== INVOKE || history.process[i] === NEMESIS) continue;
      const end = history.pair[i]!;
      const answer = end < 0 ? null : history.value(end);
      // A list is what was read, and not what the operation is about.
      const values = [history.value(i), ...(Array.isArray(answer) ? [] : partsOf(answer))];
      for (const key of new Set(values.map((value) => JSON.stringify(value)))) {
        if (this.last.has(key)) this.shared.add(key);
        this.last.set(key, i);
      }
    }
  }

  /** The operation that an entry of a log is about: one that alone has a part of it, or else the last with its element. */
  about(entry: unknown): number[] {
    const keys = partsOf(entry).map((part) => JSON.stringify(part));
    const key = keys.find((one) => this.last.has(one) && !this.shared.has(one)) ?? keys.at(-1)!;
    const found = this.last.get(key);
    return found === undefined ? [] : [found];
  }
}

function partsOf(value: unknown): readonly unknown[] {
  return typeof value === 'object' && value !== null ? Object.values(value) : [value];
}

/** When all faults were undone for the final reads. */
function healedAt(history: History): Nanos {
  for (let i = history.length - 1; i >= 0; i--)
    if (history.process[i] === NEMESIS && history.type[i] === INVOKE && history.fName(i) === HEAL)
      return history.time[i]!;
  return Number.POSITIVE_INFINITY;
}
