import { MAX_OUTAGE } from '../../../../checkers/any-run/final-state.ts';
import { isReadOnly } from '../../../../checkers/any-run/reads.ts';
import type { Op } from '../../../../histories/op.ts';
import { pauseBeforeRound } from '../../../../workloads/shared/final-reads.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Generator } from '../../../core/generator/generator.ts';
import { timeLimit } from '../../../core/generator/limits.ts';
import { type Draft, once } from '../../../core/generator/operations.ts';
import { sleep } from '../../../core/generator/pace.ts';
import { chain, phases, sequence } from '../../../core/generator/sequence.ts';
import type { Nanos } from '../../../core/world/nanos.ts';

/** Shorter than an outage that the checkers report. The recovery check judges a shard that takes longer. */
const MAX_WAIT: Nanos = MAX_OUTAGE / 2;

/** Repeats the final reads that no node has served, while other reads have succeeded. One shard may recover later than the others. */
export function withLateShards(finale: Generator, liveNodes: () => readonly NodeId[]): Generator {
  const unserved = new Map<string, Draft>();
  const served = new Set<string>();
  const pending = new Map<Op['process'], string>();
  let hasBegun = false;
  let waited: Nanos = 0;
  const round = (): Generator | null => {
    if (served.size === 0 || unserved.size === 0 || waited >= MAX_WAIT) return null;
    const pause = pauseBeforeRound(waited, MAX_WAIT);
    waited += pause;
    const reads = [...unserved.values()].flatMap((read) =>
      liveNodes().map((node) => once({ ...read, node })),
    );
    // The last phase makes the round wait for the responses.
    return phases(sleep(pause), sequence(...reads), sleep(0));
  };
  const all = phases(finale, timeLimit(MAX_WAIT, chain(round)));
  return {
    next(context) {
      hasBegun = true;
      return all.next(context);
    },
    observe(event, context) {
      all.observe?.(event, context);
      const { process, type, f, key, value } = event;
      if (!hasBegun || process === 'nemesis') return;
      const read = pending.get(process);
      pending.delete(process);
      if (type === 'ok' && read !== undefined) {
        served.add(read);
        unserved.delete(read);
      } else if (type === 'invoke' && isReadOnly(event)) {
        const id = JSON.stringify([f, key, value]);
        pending.set(process, id);
        if (!served.has(id)) unserved.set(id, { f, key, value });
      }
    },
  };
}
