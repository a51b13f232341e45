import type { History } from '../../histories/history.ts';
import { NEMESIS, OK } from '../../histories/op.ts';
import type { Generator, Planned, Thread } from '../../src/core/generator/generator.ts';
import { map } from '../../src/core/generator/transform.ts';
import type { RandomStream } from '../../src/core/world/random.ts';
import type { Workload, WorkloadOptions } from '../shared/workload.ts';
import { ACROSS_NODES, appliesTo, guaranteesFor, impliedBy } from './checkers-for.ts';
import { SESSION_BASED } from './table.ts';

/** The probability that a client changes nodes before an operation. */
const MOVE_PROBABILITY = 1 / 3;

/** Wrappers for the generators of a test whose sessions move between nodes. */
export interface MovingSessions {
  /** Assigns nodes to a workload's operations. An operation that names its node, as in a script, keeps it. */
  workload(generator: Generator, random: RandomStream): Generator;
  /** Gives the final reads new sessions. A token could make a replica fetch the updates that it would otherwise never receive. */
  finale(generator: Generator): Generator;
}

/** Returns undefined unless the system declares `sessions-across-nodes`, and the workload can test that. */
export function movingSessions(
  { name, like = name, checks }: Workload,
  { guarantees }: Pick<WorkloadOptions, 'guarantees'>,
): MovingSessions | undefined {
  const claims = new Set(guaranteesFor(like, guarantees).flatMap((claim) => [...impliedBy(claim)]));
  const isTestable = appliesTo(like, ACROSS_NODES) && SESSION_BASED.some((claim) => claims.has(claim));
  if (!claims.has(ACROSS_NODES) || !(isTestable || checks?.includes(ACROSS_NODES))) return undefined;
  // The checkers of these two guarantees require a reader to keep seeing the predecessors of a write. Without monotonic reads, only
  // the node that showed the write must have them (Terry et al. 1994).
  const pinsReads =
    !claims.has('monotonic-reads') && (claims.has('monotonic-writes') || claims.has('writes-follow-reads'));
  return {
    workload: (generator, random) => withMoves(generator, random, pinsReads),
    finale: (generator) => map((op) => ({ ...op, sessionScope: 'node' }), generator),
  };
}

function withMoves(generator: Generator, random: RandomStream, pinsReads: boolean): Generator {
  const positions = new Map<Thread, number>();
  return {
    next(context) {
      const step = generator.next(context);
      if (step === 'done' || 'pending' in step) return step;
      const { op } = step;
      const { nodes } = context;
      const home = Number(op.thread);
      let position = positions.get(op.thread) ?? home;
      // A nemesis that requests load has chosen this thread for its home node.
      if ('wanted' in context || (pinsReads && !isBlindWrite(op))) position = home;
      else if (pinsReads) position = random.int(nodes.length);
      else if (nodes.length > 1 && random.chance(MOVE_PROBABILITY))
        position += random.between(1, nodes.length - 1);
      positions.set(op.thread, position);
      return { op: { ...op, node: op.node ?? nodes[position % nodes.length], sessionScope: 'cluster' } };
    },
    observe: generator.observe?.bind(generator),
  };
}

/** Whether an operation of a workload in the guarantee table updates without reading. */
function isBlindWrite({ f, value }: Planned): boolean {
  if (f === 'txn' && Array.isArray(value))
    return value.every((step) => step?.[0] === 'w' || step?.[0] === 'append');
  return f === 'write' || f === 'delete' || f === 'add';
}

/** Whether two different nodes have served some process. */
export function hasMovedSession(history: History): boolean {
  const { process, type, node } = history.columns;
  const firstNodes = new Map<number, number>();
  for (let i = 0; i < history.length; i++) {
    if (type[i] !== OK || process[i] === NEMESIS) continue;
    if ((firstNodes.get(process[i]!) ?? node[i]) !== node[i]) return true;
    firstNodes.set(process[i]!, node[i]!);
  }
  return false;
}
