import { stats } from '../checkers/any-run/stats.ts';
import { consensus as agreeing } from '../checkers/consensus.ts';
import { splitChecker } from '../checkers/deadline.ts';
import type { Key } from '../histories/op.ts';
import { concurrentKeys } from '../src/core/generator/concurrent-keys.ts';
import type { Generator } from '../src/core/generator/generator.ts';
import { limit } from '../src/core/generator/limits.ts';
import { operations } from '../src/core/generator/operations.ts';
import type { AnyParameterValues, Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import { readEverywhere } from './shared/final-reads.ts';
import { deadlineFor } from './shared/guarantees.ts';
import type { Workload, WorkloadOptions } from './shared/workload.ts';

const PARAMETERS = {
  proposals: {
    type: 'integer',
    default: 8,
    min: 1,
    about: 'proposals for a key before it is retired',
  },
  proposers: {
    type: 'integer',
    default: 5,
    min: 1,
    max: 10_000,
    about: 'clients that propose for the same key at a time',
  },
} as const satisfies Parameters;

/**
 * One consensus decision per key. `propose` takes a unique value and returns the decided value, which may be another
 * client's. At the end, each key gets one more proposal on every node. The nodes must respond, so termination is checked
 * too.
 */
export const consensus: Workload = {
  name: 'consensus',
  about: 'clients propose unique values for many keys; one value must be decided for each key',
  parameters: PARAMETERS,
  generator({ parameters }) {
    const { proposals, proposers } = valuesOf(parameters);
    let proposed = 0;
    const propose = () => operations(() => ({ f: 'propose', value: ++proposed }));
    return concurrentKeys(proposers, keys(), () => limit(proposals, propose()));
  },
  finale: askEveryNode,
  checks: ['consensus', 'termination'],
  checkers(options) {
    const termination = deadlineFor(options, 'termination');
    if (termination === undefined) return [agreeing(), stats()];
    return [...splitChecker(agreeing({ termination }), 'termination', termination), stats()];
  },
};

function valuesOf(parameters: AnyParameterValues): ParameterValues<typeof PARAMETERS> {
  return parameters as ParameterValues<typeof PARAMETERS>;
}

function* keys(): Iterable<Key> {
  for (let i = 0; ; i++) yield `x${i}`;
}

/** Proposes a last value for each used key on every node, which must respond with the decision. */
function askEveryNode(options: WorkloadOptions): Generator {
  const touched = new Set<Key>();
  let finalProposals: Generator | undefined;
  return {
    next(context) {
      finalProposals ??= readEverywhere(
        options,
        [...touched].map((key) => ({ f: 'propose', key, value: `last-${key}` })),
      );
      return finalProposals.next(context);
    },
    observe(event, context) {
      if (finalProposals !== undefined) finalProposals.observe?.(event, context);
      else if (event.key !== undefined) touched.add(event.key);
    },
  };
}
