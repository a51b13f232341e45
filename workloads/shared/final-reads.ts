import type { Generator } from '../../src/core/generator/generator.ts';
import { limit, timeLimit } from '../../src/core/generator/limits.ts';
import { type Draft, once, repeat } from '../../src/core/generator/operations.ts';
import { delay } from '../../src/core/generator/pace.ts';
import { sequence } from '../../src/core/generator/sequence.ts';
import { WAIT } from '../../src/core/generator/step.ts';
import { eachThread } from '../../src/core/generator/threads.ts';
import { untilOk } from '../../src/core/generator/until-ok.ts';
import { MILLISECOND, type Nanos, SECOND } from '../../src/core/world/nanos.ts';
import type { WorkloadOptions } from './workload.ts';

/** Attempts per final read. A healed system should respond at once, but it may need an election first. */
export const TRIES = 5;
export const RETRY_DELAY = 500 * MILLISECOND;
/** Time limit for the final reads. */
export const FINAL_READS_TIMEOUT = 60 * SECOND;

/** The pause before diverging replicas are read again. It grows with the time waited, and ends at `bound` at the latest. */
export function pauseBeforeRound(elapsed: Nanos, bound: Nanos): Nanos {
  return Math.min(Math.max(SECOND, Math.round(elapsed / 2)), Math.max(0, bound - elapsed));
}

/** Retries an operation until it succeeds, at most `TRIES` times. */
export function retriedUntilOk(operation: Draft): Generator {
  return untilOk(limit(TRIES, delay(RETRY_DELAY, repeat(operation))));
}

/**
 * A generator for one thread. It calls `nextDraft` only after the previous operation has completed, and ends when that
 * returns undefined.
 */
export function stepwise(nextDraft: () => Draft | undefined): Generator {
  let current: Generator | undefined;
  return {
    next(context) {
      if (context.free.length === 0) return WAIT;
      if (current === undefined) {
        const draft = nextDraft();
        if (draft === undefined) return 'done';
        current = once(draft);
      }
      const step = current.next(context);
      if (step !== 'done' && 'op' in step) current = undefined;
      return step;
    },
  };
}

/** Performs each read on every node, with retries. The reads are distributed over the threads. */
export function readEverywhere(
  { nodes, concurrency }: Pick<WorkloadOptions, 'nodes' | 'concurrency'>,
  reads: readonly Draft[],
): Generator {
  const nodeReads = reads.flatMap((read) => nodes.map((node) => ({ ...read, node })));
  const readsOf = (thread: unknown) => nodeReads.filter((_, i) => i % concurrency === thread);
  return timeLimit(
    FINAL_READS_TIMEOUT,
    eachThread((thread) => sequence(...readsOf(thread).map(retriedUntilOk))),
  );
}
