import type { Anomaly, Verdict } from '../../../checkers/checker.ts';
import type { History } from '../../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../../histories/op.ts';
import { HEAL } from '../../core/controller/interpreter.ts';
import { type Nanos, SECOND } from '../../core/world/nanos.ts';
import { type Failure, isLike, likeFirst } from '../shrink/shrink-run.ts';

/** The violation of a run for which a cause is looked for. */
export interface Violation extends Failure {
  /** When the operation began whose end completed the proof. */
  readonly begun: Nanos;
  /** When its proof was complete, final reads left aside. */
  readonly complete: Nanos;
  /** When all of it was complete. A write may be lost long after it was acknowledged. */
  readonly shown: Nanos;
}

/** How much later the proof may be complete in another future, which still counts as the same violation: the operations that show it come by chance. */
export const LATER: Nanos = 2 * SECOND;

/** The first violation of a run that its first failing checker found. */
export function violationOf(verdicts: readonly Verdict[], history: History): Violation {
  const failure = likeFirst({ verdicts });
  const proofs = proofsOf(failure, verdicts, history);
  const first = proofs.reduce((one, other) => (other.complete < one.complete ? other : one));
  return { ...failure, ...first };
}

/** Whether the verdicts of a future show the same violation, and not one that came later by further bad luck. */
export function isShown(violation: Violation, verdicts: readonly Verdict[], history: History): boolean {
  return proofsOf(violation, verdicts, history).some(
    ({ complete }) => complete <= violation.complete + LATER,
  );
}

function proofsOf(failure: Failure, verdicts: readonly Verdict[], history: History) {
  const healed = healedAt(history);
  const operations = new OperationsByValue(history, healed);
  return verdicts
    .filter(({ checker }) => checker === failure.checker)
    .flatMap(({ anomalies }) => anomalies)
    .filter((anomaly) => isLike(failure, anomaly))
    .map((anomaly) => proofTimes(anomaly, history, { healed, operations }));
}

function proofTimes(
  { ops, entries = [] }: Anomaly,
  history: History,
  { healed, operations }: { readonly healed: Nanos; readonly operations: OperationsByValue },
) {
  // Where the proof is in the logs of nodes, it is about the operations whose elements stand there.
  const logged = entries.flatMap(({ event, place }) =>
    operations.about((history.value(event) as readonly unknown[] | null)?.[place]),
  );
  const early = [...ops, ...logged].filter((i) => history.time[i]! < healed);
  const endOf = (i: number) => history.time[Math.max(i, history.pair[i]!)]!;
  const end = (events: readonly number[]) =>
    events.length === 0 ? lastTime(history) : Math.max(...events.map(endOf));
  const proof = early.length === 0 ? ops : early;
  const complete = end(proof);
  const last = proof.find((i) => endOf(i) === complete);
  const begun =
    last === undefined
      ? complete
      : Math.min(history.time[last]!, history.time[history.pair[last]!] ?? Number.POSITIVE_INFINITY);
  return { begun, complete, shown: end(ops) };
}

function lastTime(history: History): Nanos {
  return history.length === 0 ? 0 : history.time[history.length - 1]!;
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
