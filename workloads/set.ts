import { stats } from '../checkers/any-run/stats.ts';
import { spreading } from '../checkers/sets/spreading.ts';
import { operations } from '../src/core/generator/operations.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import { checkersFor } from './guarantees/checkers-for.ts';
import { readEverywhere } from './shared/final-reads.ts';
import { readShare } from './shared/read-share.ts';
import type { Workload } from './shared/workload.ts';

const PARAMETERS = {
  reads: {
    type: 'probability',
    default: 0.1,
    about: 'share of reads among the operations; it falls once the set has 1,000 elements',
  },
  latencies: {
    type: 'boolean',
    default: false,
    about: 'whether to measure how long an added element takes to become visible to reads',
  },
} as const satisfies Parameters;

/** One grow-only set. `add` takes a unique element, and `read` returns an array of all elements. */
export const set: Workload = {
  name: 'set',
  about: 'adds unique elements to a set and reads it, with a final read on every node',
  parameters: PARAMETERS,
  shapes: { reads: [0.02, 0.1] },
  sparseShapes: { reads: [0.3, 0.4] },
  generator({ functions, parameters }) {
    const { reads } = parameters as ParameterValues<typeof PARAMETERS>;
    const readable = functions.includes('read');
    let added = 0;
    return operations(({ random, wanted }) =>
      readable && (wanted ? wanted === 'read' && reads > 0 : random.chance(readShare(reads, added)))
        ? { f: 'read', value: null }
        : { f: 'add', value: ++added },
    );
  },
  finale: (options) => readEverywhere(options, [{ f: 'read', value: null }]),
  checkers: (options) => [
    ...checkersFor('set', options),
    ...(options.parameters.latencies ? [spreading()] : []),
    stats(),
  ],
};
