import { setTimeout as sleep } from 'node:timers/promises';
import {
  type Contents,
  isSame,
  type Verification,
  type Verified,
} from '../../../histories/compared-operations.ts';
import { internalErrorIn } from '../../core/errors/error-table.ts';
import type { NodeLocation } from '../../core/world/process-deployment.ts';
import type { ServerApi } from '../../core/world/server-api.ts';

/** How long a node may reject dumps while it catches up, and the longest pause between two attempts, in ms. */
const DUMP_TIMEOUT = 15_000;
const MAX_RETRY_DELAY = 250;

/** The most rounds of dumps before the contents count as unstable. */
const MAX_ROUNDS = 6;

/** The shortest pause before differing dumps are repeated, in ms. */
const MIN_PAUSE = 20;

/** The nodes of a cluster, and the means to check them. */
export interface VerifiedCluster {
  readonly api: ServerApi;
  readonly nodes: readonly NodeLocation[];
  readonly signal: AbortSignal;
  /** Restarts, kills or copies all nodes. Resolves to the nodes that should then have the same contents. */
  recover(how: NonNullable<Verification['after']>): Promise<readonly NodeLocation[]>;
}

/** Performs the operation `verify`: compares the replicas, and then the contents before and after a recovery. */
export async function verifyContents(
  { after, pause = 0 }: Verification,
  cluster: VerifiedCluster,
): Promise<Verified> {
  const { api, nodes, signal } = cluster;
  // Only a clean restart must keep what the servers update after they have responded.
  const isFinal = after === undefined || after === 'restart';

  async function dump(node: NodeLocation, all: readonly NodeLocation[]): Promise<Contents> {
    const end = Date.now() + DUMP_TIMEOUT;
    for (let delay = 2; ; delay = Math.min(MAX_RETRY_DELAY, 2 * delay)) {
      signal.throwIfAborted();
      try {
        return await api.dump(node, all, isFinal);
      } catch (error) {
        if (Date.now() > end || internalErrorIn(error) !== undefined) throw error;
      }
      await sleep(delay);
    }
  }

  /** Dumps nodes in rounds, until they are as expected or no longer change. */
  async function settled(
    all: readonly NodeLocation[],
    isExpected: (dumps: readonly Contents[], previous?: readonly Contents[]) => boolean,
  ): Promise<readonly Contents[]> {
    let previous: readonly Contents[] | undefined;
    for (let round = 0; round < MAX_ROUNDS; round++) {
      const dumps = await Promise.all(all.map((node) => dump(node, all)));
      if (isExpected(dumps, previous) || (previous !== undefined && isSame(dumps, previous))) return dumps;
      previous = dumps;
      await sleep(Math.max(MIN_PAUSE, pause));
    }
    throw new Error('the contents keep changing');
  }

  const comparesReplicas = api.checks?.includes('replicas') !== false;
  const firstUnequal = (dumps: readonly Contents[]) =>
    comparesReplicas ? dumps.findIndex((contents, i) => i > 0 && !isSame(contents, dumps[0])) : -1;
  const before = await settled(nodes, (dumps) => pause === 0 && firstUnequal(dumps) < 0);
  const replicas = comparesReplicas ? nodes.length - 1 : 0;
  const unequal = firstUnequal(before);
  if (unequal >= 0) {
    const sides = differingParts(before[unequal]!, before[0]!);
    return { compared: replicas, difference: { node: nodes[unequal]!.id, replica: nodes[0]!.id, ...sides } };
  }
  if (after === undefined) return { compared: replicas };
  const firstChanged = (dumps: readonly Contents[]) =>
    dumps.findIndex((contents, i) => !isSame(contents, before[i]));
  const recovered = await settled(await cluster.recover(after), (dumps) => firstChanged(dumps) < 0);
  const compared = replicas + nodes.length;
  const changed = firstChanged(recovered);
  if (changed < 0) return { compared };
  const sides = differingParts(recovered[changed]!, before[changed]!);
  return { compared, difference: { node: nodes[changed]!.id, ...sides } };
}

function differingParts(actual: Contents, expected: Contents): { actual: Contents; expected: Contents } {
  const differing = (contents: Contents) =>
    Object.fromEntries(Object.entries(contents).filter(([name]) => !isSame(actual[name], expected[name])));
  return { actual: differing(actual), expected: differing(expected) };
}
