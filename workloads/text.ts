import { stats } from '../checkers/any-run/stats.ts';
import { replicatedText } from '../checkers/replicated/text.ts';
import { operations } from '../src/core/generator/operations.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import { READS, strongEventually } from './replicated/replicated.ts';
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

/** The number of places that count as the beginning. */
const BEGINNING = 3;

/**
 * A text of unique elements. `insert`: `{ element, at }`, the place counted from 0, behind the last if that is too far;
 * `delete`: `{ at }`, completes also with the `element`, fails with `empty` where there is nothing; `read`. Every completion
 * shows the `state` of the replica. Completions: see `replicatedObject`.
 */
export const text: Workload = {
  name: 'text',
  about: 'clients insert elements into a text that replicas edit together, delete and read them',
  parameters: PARAMETERS,
  generator({ parameters }) {
    const { reads, length, crowd } = parameters as ParameterValues<typeof PARAMETERS>;
    let inserted = 0;
    /** The length of the text as a client last saw it, on any node. */
    let seen = 0;
    const ops = operations(({ random }) => {
      if (random.chance(reads)) return { f: 'read', value: null };
      const at = random.int((random.chance(crowd) ? BEGINNING : seen) + 1);
      // Once the text has the wanted length, deletions are as likely as insertions.
      if (random.chance(seen / (2 * length))) return { f: 'delete', value: { at } };
      return { f: 'insert', value: { element: ++inserted, at } };
    });
    return {
      next: ops.next,
      observe({ process, type, value }) {
        if (process !== 'nemesis' && type === 'ok')
          seen = (value as { state: readonly unknown[] }).state.length;
      },
    };
  },
  finale: (options) => readEverywhere(options, [{ f: 'read', value: null }]),
  checkers: (options) => [
    ...strongEventually(options),
    replicatedText({ level: options.guarantees.includes('strong-list') ? 'strong' : 'weak' }),
    stats(),
  ],
};
