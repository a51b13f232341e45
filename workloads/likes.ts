import { stats } from '../checkers/any-run/stats.ts';
import type { Key } from '../histories/op.ts';
import type { Generator } from '../src/core/generator/generator.ts';
import { type Draft, operations } from '../src/core/generator/operations.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import { checkersFor } from './guarantees/checkers-for.ts';
import { ActiveKeys } from './shared/active-keys.ts';
import { readEverywhere } from './shared/final-reads.ts';
import type { Workload, WorkloadOptions } from './shared/workload.ts';

const PARAMETERS = {
  posts: { type: 'integer', default: 3, min: 1, max: 10_000, about: 'posts that are liked at a time' },
  users: { type: 'integer', default: 3, min: 1, max: 10_000, about: 'users who like them' },
  'max-updates': {
    type: 'integer',
    default: 30,
    min: 1,
    about: 'updates of a post before it is retired',
  },
  reads: { type: 'probability', default: 0.4, about: 'share of reads among the operations' },
} as const satisfies Parameters;

/**
 * Users who like posts (Kleppmann's lecture notes, 5.1). The likes form a set, so a duplicate `add` is harmless, unless the retry
 * arrives after a `remove`. The key is the post, and the value is the user.
 *
 * - `add` and `remove` return whether they changed anything.
 * - `contains` returns whether the user likes the post. The final reads call it for each user.
 */
export const likes: Workload = {
  name: 'likes',
  about: 'users like and unlike posts, and read the likes',
  parameters: PARAMETERS,
  generator({ parameters }) {
    const { posts, users, 'max-updates': maxUpdates, reads } = valuesOf(parameters);
    const keys = new ActiveKeys(posts, maxUpdates);
    return operations(({ random }) => {
      const slot = random.int(posts);
      const value = random.between(1, users);
      if (random.chance(reads)) return { f: 'contains', key: keys.key(slot), value };
      const [key] = keys.write(slot);
      return { f: random.chance(0.5) ? 'add' : 'remove', key, value };
    });
  },
  finale: readAllLikes,
  checkers: (options) => [...checkersFor('likes', options), stats()],
};

function valuesOf(parameters: WorkloadOptions['parameters']): ParameterValues<typeof PARAMETERS> {
  return parameters as ParameterValues<typeof PARAMETERS>;
}

/**
 * The final reads, on one node only. A linearizable system responds identically on all nodes, and any other system is already
 * exposed by the results of its updates.
 */
function readAllLikes({ nodes, concurrency, parameters }: WorkloadOptions): Generator {
  const posts = new Set<Key>();
  const { users } = valuesOf(parameters);
  let finalReads: Generator | undefined;
  return {
    next(context) {
      finalReads ??= readEverywhere(
        { nodes: nodes.slice(0, 1), concurrency },
        containsOperations([...posts], users),
      );
      return finalReads.next(context);
    },
    observe(event, context) {
      if (finalReads !== undefined) finalReads.observe?.(event, context);
      else if (event.key !== undefined) posts.add(event.key);
    },
  };
}

function containsOperations(posts: readonly Key[], users: number): Draft[] {
  return posts.flatMap((key) =>
    Array.from({ length: users }, (_, i) => ({ f: 'contains', key, value: i + 1 })),
  );
}
