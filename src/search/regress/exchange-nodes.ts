import type { NodeId } from '../../core/faults/fault.ts';
import { type Field, KINDS } from '../../core/faults/kinds.ts';
import { nodesOf, type ResolvedSpec } from '../../core/spec/resolve.ts';
import type { Script, ScriptedFault } from '../../core/spec/script.ts';
import { deposesLeaders } from '../../core/spec/test-spec.ts';

/** Maps nodes to the nodes that take their places. */
export type Exchange = ReadonlyMap<NodeId, NodeId>;

/**
 * The nodes that can take each other's places: those of a system that elects its leader, unless a parameter names them. With fixed
 * roles, an exchange could inject a fault that the system need not survive.
 */
export function equivalentNodes(resolved: ResolvedSpec, leaderChanges = 0): NodeId[] {
  if (resolved.kind !== 'system' || resolved.system.nodeNames !== undefined) return [];
  const { spec, liveness } = resolved;
  const elects =
    leaderChanges > 0 ||
    deposesLeaders(spec) ||
    liveness.some(({ property }) => property === 'majority-progress');
  const text = JSON.stringify([spec.systemParameters, spec.workloadParameters, spec.nemeses]);
  const wordsOf = (some: string): string => ` ${some.replace(/\W+/g, ' ')} `;
  return elects ? nodesOf(resolved).filter((node) => !wordsOf(text).includes(wordsOf(node))) : [];
}

/** Exchanges equivalent nodes within each group that may elect its leader. The first exchange changes nothing. */
export function exchangesIn(resolved: ResolvedSpec, leaderChanges?: number): Exchange[] {
  const equivalent = equivalentNodes(resolved, leaderChanges);
  const byGroup = (resolved.kind === 'system' ? resolved.topology : [])
    .filter(({ mayHaveLeader }) => mayHaveLeader)
    .map(({ nodes }) => exchangesOf(nodes.filter((node) => equivalent.includes(node))));
  const length = Math.max(1, ...byGroup.map((exchanges) => exchanges.length));
  return Array.from(
    { length },
    (_, i) => new Map(byGroup.flatMap((exchanges) => [...exchanges[i % exchanges.length]!])),
  );
}

/** The rotations of the nodes, which put each node in each place, and then their mirror images. The first changes nothing. */
function exchangesOf(nodes: readonly NodeId[]): Exchange[] {
  if (nodes.length < 2) return [new Map()];
  return (nodes.length === 2 ? [nodes] : [nodes, nodes.toReversed()]).flatMap((order) =>
    order.map((_, shift) => new Map(nodes.map((node, i) => [node, order[(i + shift) % order.length]!]))),
  );
}

/** Renames the nodes of a script's operations and faults. */
export function exchanged(script: Script, exchange: Exchange): Script {
  const rename = (value: unknown): unknown => {
    if (typeof value === 'string') return exchange.get(value) ?? value;
    if (Array.isArray(value)) return value.map(rename);
    return Object.fromEntries(Object.entries(value as object).map((entry) => entry.map(rename)));
  };
  const faults = script.faults.map((fault) => {
    const types: Readonly<Record<string, Field>> = KINDS[fault.kind].fields;
    const fields = Object.entries(fault).map(([name, value]) => [
      name,
      value !== undefined && /^(node|grudge|links)\??$/.test(String(types[name])) ? rename(value) : value,
    ]);
    return Object.fromEntries(fields) as ScriptedFault;
  });
  const operations = script.operations?.map((op) =>
    op.node === undefined ? op : { ...op, node: exchange.get(op.node) ?? op.node },
  );
  return { ...script, faults, ...(operations && { operations }) };
}
