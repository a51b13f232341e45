import { stats } from '../checkers/any-run/stats.ts';
import { replicatedText } from '../checkers/replicated/text.ts';
import { operations } from '../src/core/generator/operations.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import { READS, STRONG_EVENTUAL, strongEventualCheckers } from './replicated/replicated.ts';
import { readEverywhere } from './shared/final-reads.ts';
import type { Workload } from './shared/workload.ts';

const PARAMETERS = {
  reads: READS,
  length: {
    type: 'integer',
    default: 20,
    min: 1,
    max: 10_000,
    about: 'approximate length that the text grows to',
  },
  crowd: {
    type: 'probability',
    default: 0.5,
    about: 'how often a client edits the start of the text, where edits conflict',
  },
} as const satisfies Parameters;

/** The number of positions that count as the start of the text. */
const BEGINNING = 3;

/**
 * A replicated text of unique elements. Every completion includes the replica's `state`; see `replicatedObject`.
 *
 * - `insert` takes `{ element, at }`. Positions count from 0, and a position past the end appends.
 * - `delete` takes `{ at }` and also returns the `element`. It fails with `empty` if there is nothing to delete.
 * - `read` returns the text.
 */
export const text: Workload = {
  name: 'text',
  about: 'clients concurrently insert, delete and read the elements of a replicated text',
  parameters: PARAMETERS,
  generator({ parameters }) {
    const { reads, length, crowd } = parameters as ParameterValues<typeof PARAMETERS>;
    let inserted = 0;
    /** The length of the text as a client last saw it, on any node. */
    let seenLength = 0;
    const ops = operations(({ random }) => {
      if (random.chance(reads)) return { f: 'read', value: null };
      const at = random.int((random.chance(crowd) ? BEGINNING : seenLength) + 1);
      // Once the text has the wanted length, deletions are as likely as insertions.
      if (random.chance(seenLength / (2 * length))) return { f: 'delete', value: { at } };
      return { f: 'insert', value: { element: ++inserted, at } };
    });
    return {
      next: ops.next,
      observe({ process, type, value }) {
        if (process !== 'nemesis' && type === 'ok')
          seenLength = (value as { state: readonly unknown[] }).state.length;
      },
    };
  },
  finale: (options) => readEverywhere(options, [{ f: 'read', value: null }]),
  checks: [...STRONG_EVENTUAL, 'strong-list', 'weak-list'],
  checkers: (options) => [
    ...strongEventualCheckers(options),
    replicatedText({ level: options.guarantees.includes('strong-list') ? 'strong' : 'weak' }),
    stats(),
  ],
};
