import { identity } from './identity.ts';
import { groupBy, type Operation } from './operations.ts';
import type { Replicas } from './replicas.ts';

/** A causal step: a process observed the write `from` through `via`, and then made the write `to` on the same node. */
export interface CausalStep {
  readonly from: Operation;
  /** A read that returned what `from` wrote, a `cas` that expected it, or `from` itself. */
  readonly via: Operation;
  readonly to: Operation;
}

/** The value that an update writes. */
export function written(op: Operation): unknown {
  if (op.f === 'delete') return null;
  return op.f === 'cas' && Array.isArray(op.argument) ? op.argument[1] : op.argument;
}

/** The value that a successful operation found in its register, or undefined if it does not read. */
export function observed(op: Operation): unknown {
  if (op.f === 'read') return op.result ?? null;
  return op.f === 'cas' && Array.isArray(op.argument) ? op.argument[0] : undefined;
}

/**
 * Finds the shortest chain of causal steps from the write `start` to an acknowledged write, if any. `ops` are
 * the operations on one register. A read counts only if its value was written once.
 *
 * Each step stays within one process and one replica, so even a lazily replicated store has seen the first write
 * when it accepts the second. If `start` still wins over the end of the chain, an acknowledged update was
 * lost.
 */
export function overwrittenBy(
  start: Operation,
  ops: readonly Operation[],
  replicas: Replicas,
): CausalStep[] | undefined {
  const sessions = sessionsOf(ops.filter(({ node }) => !replicas.isBalancer(node)));
  const reads = readsByValue(ops);
  const writes = groupBy(
    ops.filter((op) => op.f !== 'read' && op.outcome !== 'fail'),
    (op) => identity(written(op)),
  );
  const positions = new Map(ops.map((op, i) => [op, i]));
  const reached = new Map<Operation, CausalStep | undefined>([[start, undefined]]);
  for (const from of reached.keys()) {
    const id = identity(written(from));
    const readers = writes.get(id)!.length === 1 ? (reads.get(id) ?? []) : [];
    for (const via of from.outcome === 'ok' ? [from, ...readers] : readers) {
      const isOverwrite = via !== from && via.f === 'cas';
      for (const to of isOverwrite ? [via] : cutAfter(sessions.get(sessionOf(via)) ?? [], via, positions)) {
        if (to.f === 'read' || to.outcome === 'fail' || reached.has(to)) continue;
        reached.set(to, { from, via, to });
        if (to.outcome === 'ok') return chainTo(to, reached);
      }
    }
  }
  return undefined;
}

/** Removes and returns the operations after `op` in its session, so that the search visits each only once. */
function cutAfter(
  session: Operation[],
  op: Operation,
  positions: ReadonlyMap<Operation, number>,
): Operation[] {
  const later: Operation[] = [];
  while (session.length > 0 && positions.get(session.at(-1)!)! > positions.get(op)!)
    later.push(session.pop()!);
  return later.reverse();
}

function chainTo(end: Operation, reached: ReadonlyMap<Operation, CausalStep | undefined>): CausalStep[] {
  const chain: CausalStep[] = [];
  for (let step = reached.get(end); step !== undefined; step = reached.get(step.from)) chain.unshift(step);
  return chain;
}

function sessionOf(op: Operation): string {
  return `${op.process} ${op.node}`;
}

/** Groups the operations by process and node, omitting those whose node is unknown. */
function sessionsOf(ops: readonly Operation[]): Map<string, Operation[]> {
  const sessions = new Map<string, Operation[]>();
  for (const op of ops) {
    if (op.node === undefined) continue;
    const session = sessions.get(sessionOf(op));
    if (session === undefined) sessions.set(sessionOf(op), [op]);
    else session.push(op);
  }
  return sessions;
}

function readsByValue(ops: readonly Operation[]): Map<unknown, Operation[]> {
  const reads = new Map<unknown, Operation[]>();
  for (const op of ops) {
    if (op.outcome !== 'ok') continue;
    const id = identity(observed(op));
    // Null means deleted or not yet written, so it identifies no write.
    if (id === null) continue;
    const sameValue = reads.get(id);
    if (sameValue === undefined) reads.set(id, [op]);
    else sameValue.push(op);
  }
  return reads;
}
