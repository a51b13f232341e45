import { MAX_OUTAGE } from '../checkers/any-run/final-state.ts';
import { isSame, type Responded } from '../histories/compared-operations.ts';
import type { Op } from '../histories/op.ts';
import type { Generator } from '../src/core/generator/generator.ts';
import { type Draft, once } from '../src/core/generator/operations.ts';
import { sleep } from '../src/core/generator/pace.ts';
import { chain, phases } from '../src/core/generator/sequence.ts';
import type { Nanos } from '../src/core/world/nanos.ts';
import { API_CHECKS } from '../src/core/world/server-api.ts';
import { claimsConvergence } from './guarantees/checkers-for.ts';
import { pauseBeforeRound, RETRY_DELAY, TRIES } from './shared/final-reads.ts';
import type { WorkloadOptions } from './shared/workload.ts';

/** A sequence of operations and pauses. Each operation is answered with its completion. */
type Steps<Result> = Iterable<Draft | Nanos, Result, Op>;

/** The finale of the workload `compare`: it dumps all nodes, compares with the reference node, restarts, and dumps again. */
export function compareFinale(options: WorkloadOptions): Generator {
  const { nodes, api } = options;
  const checks = api?.checks ?? API_CHECKS;
  const bound =
    checks.includes('replicas') && claimsConvergence(options) ? options.convergenceBound : undefined;
  let hasReference = false;
  let completion: Op;

  function* finale(): Steps<void> {
    if (!(yield* dumpUntilStable(nodes, bound))) return;
    for (let tries = 0; hasReference && tries < TRIES; tries++)
      if ((yield { f: 'compare', value: null, node: nodes[0] }).type === 'ok') break;
    if (checks.includes('restart') && (yield* untilOk({ f: 'restart', value: null })))
      yield* dumpUntilStable(nodes, bound);
  }

  const steps = finale()[Symbol.iterator]();
  const generator = chain(() => {
    const { done, value } = steps.next(completion);
    if (done) return null;
    return phases(typeof value === 'number' ? sleep(value) : once(value), DONE);
  });
  return {
    next: (context) => generator.next(context),
    observe(event) {
      if (event.type !== 'invoke') completion = event;
      if (event.type === 'ok' && event.f === 'request')
        hasReference ||= (event.value as Responded).reference !== undefined;
    },
  };
}

const DONE: Generator = { next: () => 'done' };

/**
 * Dumps all nodes in rounds, until two consecutive rounds are equal on all nodes. It gives up after `TRIES` rounds, not counting
 * those that differ before `bound`. Returns false if a node never responds.
 */
function* dumpUntilStable(
  nodes: readonly string[],
  bound: (waited: Nanos) => Nanos = () => 0,
): Steps<boolean> {
  let previous: unknown[] = [];
  let waited: Nanos = 0;
  for (let round = 0; round < TRIES; round++) {
    if (previous.some((dump) => !isSame(dump, previous[0])) && waited < bound(waited)) {
      const pause = pauseBeforeRound(waited, bound(waited));
      waited += pause;
      round = 0;
      yield pause;
    } else if (round > 0) yield RETRY_DELAY;
    const dumps: unknown[] = [];
    for (const node of nodes) {
      const dump = yield* untilOk({ f: 'dump', value: null, node });
      if (dump === undefined) return false;
      dumps.push(dump.value);
    }
    if (round > 0 && [...previous, ...dumps].every((dump) => isSame(dump, dumps[0]))) break;
    previous = dumps;
  }
  return true;
}

/** Repeats an operation for as long as a system may take to recover, with growing pauses. */
function* untilOk(operation: Draft): Steps<Op | undefined> {
  let since: Nanos | undefined;
  for (let pause = RETRY_DELAY; ; pause += RETRY_DELAY) {
    const completion = yield operation;
    if (completion.type === 'ok') return completion;
    since ??= completion.time;
    if (completion.time - since > MAX_OUTAGE + pause) return undefined;
    yield pause;
  }
}
