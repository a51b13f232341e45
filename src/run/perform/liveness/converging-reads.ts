import { isReadOnly } from '../../../../checkers/any-run/reads.ts';
import { historyOf } from '../../../../histories/builder.ts';
import type { Op } from '../../../../histories/op.ts';
import { pauseBeforeRound } from '../../../../workloads/shared/final-reads.ts';
import { repeatReads } from '../../../../workloads/shared/read-replicas.ts';
import type { Generator, Planned } from '../../../core/generator/generator.ts';
import { sleep } from '../../../core/generator/pace.ts';
import { chain, phases, sequence } from '../../../core/generator/sequence.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import { MILLISECOND, type Nanos } from '../../../core/world/nanos.ts';
import { convergenceBound, divergenceTest } from './convergence-rules.ts';

/** After a divergence, this many rounds in a row must agree. If reads go to random replicas, a single round may agree by chance. */
const AGREEING_ROUNDS = 5;
const CONFIRMATION_PAUSE: Nanos = 100 * MILLISECOND;

/**
 * Runs a finale, and repeats its reads while they show that the replicas have not converged. The checkers judge each node's last read.
 * `bound` returns the time allowed from the first final read, for a system that declares no bound. The generator must observe all
 * events, including those of the nemesis.
 */
export function withConvergingReads(
  test: SystemTest,
  finale: Generator,
  bound: (waited: Nanos) => Nanos,
): Generator {
  const limit = convergenceBound(test, bound);
  const diverges = limit && divergenceTest(test);
  if (limit === undefined || diverges === undefined) return finale;
  const events: Op[] = [];
  const reads = new Map<string, Planned>();
  let now: Nanos = 0;
  let firstReadAt: Nanos = 0;
  /** The start of the latest round, relative to the first read. */
  let roundStart: Nanos = 0;
  let roundsToAgree = 1;

  const firstRound: Generator = {
    next(context) {
      const step = finale.next(context);
      if (step !== 'done' && 'op' in step && isReadOnly(step.op)) {
        if (reads.size === 0) firstReadAt = context.time;
        reads.set(JSON.stringify(step.op), step.op);
      }
      return step;
    },
    observe: finale.observe?.bind(finale),
  };

  const laterRounds = chain(() => {
    if (reads.size === 0) return null;
    const hasDiverged = diverges(historyOf(events));
    roundsToAgree = hasDiverged ? AGREEING_ROUNDS : roundsToAgree - 1;
    if (roundsToAgree === 0 || (hasDiverged && roundStart >= limit(roundStart))) return null;
    const elapsed = now - firstReadAt;
    const pause = hasDiverged ? pauseBeforeRound(elapsed, limit(roundStart)) : CONFIRMATION_PAUSE;
    roundStart = elapsed + pause;
    return sequence(sleep(pause), repeatReads(test.workloadOptions, [...reads.values()]));
  });

  const rounds = phases(firstRound, laterRounds);
  return {
    next(context) {
      now = context.time;
      return rounds.next(context);
    },
    observe(event, context) {
      events.push(event);
      rounds.observe?.(event, context);
    },
  };
}
