import type { History } from '../../histories/history.ts';
import { INVOKE, type Nanos, NEMESIS, OK } from '../../histories/op.ts';
import { type Phase, phaseAt } from '../history/phases.ts';

/** How quickly the system recovered after a period of faults. */
export interface Recovery {
  /** Kinds of the faults, sorted. */
  readonly faults: readonly string[];
  readonly begin: Nanos;
  /** The time at which the last of these faults was repaired. */
  readonly end: Nanos;
  /**
   * Time from `end` to the first success of an operation invoked after it. Null if there was none before the
   * next fault or the end of the run.
   */
  readonly firstSuccess: Nanos | null;
  /**
   * Time from `end` until every node that ever responded had a successful operation invoked after `end`. Null if some
   * node had none.
   */
  readonly everyNode: Nanos | null;
}

/**
 * Measures the recovery after each period of faults, from the successful operations that lie entirely in the
 * following fault-free phase. The resolution is limited by how often clients send requests.
 */
export function recoveriesOf(history: History, phases: readonly Phase[]): Recovery[] {
  const nodes = nodesThatAnswered(history);
  const firstByPhase = firstSuccesses(history, phases);
  const out: Recovery[] = [];
  for (let p = 1; p < phases.length; p++) {
    if (phases[p]!.faults.length > 0) continue;
    let from = p;
    const kinds = new Set<string>();
    while (from > 0 && phases[from - 1]!.faults.length > 0) {
      from--;
      for (const kind of phases[from]!.faults) kinds.add(kind);
    }
    const end = phases[p]!.begin;
    const firstByNode = firstByPhase.get(p) ?? new Map<number, Nanos>();
    const times = [...firstByNode.values()];
    out.push({
      faults: [...kinds].sort(),
      begin: phases[from]!.begin,
      end,
      firstSuccess: times.length === 0 ? null : Math.min(...times) - end,
      everyNode: firstByNode.size < nodes.size || firstByNode.size === 0 ? null : Math.max(...times) - end,
    });
  }
  return out;
}

/**
 * Returns the nodes with at least one successful operation. If the history names no nodes, the result is the single
 * node -1.
 */
function nodesThatAnswered(history: History): Set<number> {
  const { node, type, process } = history.columns;
  const out = new Set<number>();
  for (let i = 0; i < history.length; i++) if (type[i] === OK && process[i] !== NEMESIS) out.add(node[i]!);
  return out;
}

/** For each phase and node, the time of the first success of an operation that lies entirely in that phase. */
function firstSuccesses(history: History, phases: readonly Phase[]): Map<number, Map<number, Nanos>> {
  const { node, type, process, pair, time } = history.columns;
  const out = new Map<number, Map<number, Nanos>>();
  for (let i = 0; i < history.length; i++) {
    const done = pair[i]!;
    if (type[i] !== INVOKE || process[i] === NEMESIS || done < 0 || type[done] !== OK) continue;
    const p = phaseAt(phases, time[i]!);
    if (phaseAt(phases, time[done]!) !== p) continue;
    const firstByNode = out.get(p) ?? new Map<number, Nanos>();
    out.set(p, firstByNode);
    firstByNode.set(
      node[done]!,
      Math.min(firstByNode.get(node[done]!) ?? Number.POSITIVE_INFINITY, time[done]!),
    );
  }
  return out;
}
