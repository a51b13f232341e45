import { groupBy } from '../../checkers/history/operations.ts';
import { threadOf } from '../../src/core/generator/context.ts';
import type { Generator, Planned, Thread } from '../../src/core/generator/generator.ts';
import type { Draft } from '../../src/core/generator/operations.ts';
import { WAIT } from '../../src/core/generator/step.ts';
import type { Nanos } from '../../src/core/world/nanos.ts';
import { RETRY_DELAY, TRIES } from './final-reads.ts';
import type { WorkloadOptions } from './workload.ts';

/** The final reads that one node has yet to serve. */
interface Replica {
  readonly node: string;
  /** The thread that is bound to this node, if there are enough threads. */
  readonly thread: Thread;
  /** A failed read is queued again. */
  readonly queue: Draft[];
  position: number;
  consecutiveFailures: number;
  notBefore: Nanos;
}

/**
 * Performs many reads on every node. Unlike `readEverywhere`, it uses one connection per node, and has no time limit. It gives
 * up on a node after `TRIES` failures in a row, so that a dead node does not keep the others from being read.
 */
export function readAllReplicas(
  { nodes, concurrency }: Pick<WorkloadOptions, 'nodes' | 'concurrency'>,
  reads: readonly Draft[],
): Generator {
  return readQueues(
    nodes.map((node, i) => ({ node, thread: i % concurrency, queue: [...reads] })),
    concurrency,
  );
}

/** Performs reads again, each on its former thread and node. It retries like `readAllReplicas`. */
export function repeatReads(
  { nodes, concurrency }: Pick<WorkloadOptions, 'nodes' | 'concurrency'>,
  reads: readonly Planned[],
): Generator {
  const queues = [...groupBy(reads, ({ thread, node }) => `${thread} ${node}`).values()].map((queue) => {
    const { thread, node = nodes[Number(thread) % nodes.length]! } = queue[0]!;
    return { node, thread, queue };
  });
  return readQueues(queues, concurrency);
}

function readQueues(
  queues: readonly Pick<Replica, 'node' | 'thread' | 'queue'>[],
  concurrency: number,
): Generator {
  const replicas = queues.map(
    (queue): Replica => ({ ...queue, position: 0, consecutiveFailures: 0, notBefore: 0 }),
  );
  const inFlight = new Map<Thread, Replica>();
  return {
    next({ time, free }) {
      const unfinished = replicas.filter(
        ({ queue, position, consecutiveFailures }) => position < queue.length && consecutiveFailures < TRIES,
      );
      if (unfinished.length === 0) return 'done';
      const idle = unfinished.filter(({ thread }) => free.includes(thread));
      const ready = idle.find(({ notBefore }) => notBefore <= time);
      if (ready === undefined)
        return idle.length === 0
          ? WAIT
          : { pending: { until: Math.min(...idle.map(({ notBefore }) => notBefore)) } };
      const { node, thread, queue, position } = ready;
      inFlight.set(thread, ready);
      return { op: { ...queue[position]!, node, thread } };
    },
    observe({ process, type, node, time }) {
      const replica = type === 'invoke' ? undefined : inFlight.get(threadOf(process, concurrency));
      if (replica === undefined) return;
      inFlight.delete(replica.thread);
      const read = replica.queue[replica.position++]!;
      // A client that falls back to another node reports that node in its completion.
      const isServed = type === 'ok' && (node ?? replica.node) === replica.node;
      replica.consecutiveFailures = isServed ? 0 : replica.consecutiveFailures + 1;
      if (isServed) return;
      replica.queue.push(read);
      replica.notBefore = time + RETRY_DELAY;
    },
  };
}
