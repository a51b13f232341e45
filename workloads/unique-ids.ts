import { stats } from '../checkers/any-run/stats.ts';
import { uniqueIds as distinct } from '../checkers/unique-ids.ts';
import { repeat } from '../src/core/generator/operations.ts';
import type { Workload } from './shared/workload.ts';

/** Jepsen's and Maelstrom's `unique-ids` workload: `generate` must return an ID that no other call returns. */
export const uniqueIds: Workload = {
  name: 'unique-ids',
  about: 'requests IDs, which must all be unique',
  parameters: {},
  generator: () => repeat({ f: 'generate', value: null }),
  finale: () => ({ next: () => 'done' }),
  checkers: () => [distinct(), stats()],
};
