import type { Grudge, NodeId } from '../../core/faults/fault.ts';
import type { ScriptedFault } from '../../core/spec/script.ts';
import type { ScriptedSpec } from './scripted-spec.ts';

/** Removes a test's last node. Its operations move to other nodes, and its faults are dropped. */
export function withoutLastNode(spec: ScriptedSpec): ScriptedSpec {
  const removed: NodeId = `n${spec.nodes}`;
  const { operations, faults } = spec.script;
  return {
    ...spec,
    nodes: spec.nodes - 1,
    script: {
      ...spec.script,
      operations: operations.map((op) =>
        op.node === removed ? { ...op, node: `n${(op.thread % (spec.nodes - 1)) + 1}` } : op,
      ),
      faults: faults.flatMap((fault) => withoutNode(fault, removed)),
    },
  };
}

/** Removes a node from a fault. Returns an empty list if the fault then affects nothing. */
export function withoutNode(fault: ScriptedFault, removed: NodeId): ScriptedFault[] {
  if ('via' in fault && fault.via === removed) return [];
  if ('node' in fault && fault.node === removed) return [];
  if ('grudge' in fault && fault.grudge !== undefined) {
    const grudge = withoutMember(fault.grudge, removed);
    return Object.keys(grudge).length === 0 ? [] : [{ ...fault, grudge } as ScriptedFault];
  }
  if ('links' in fault && fault.links !== undefined) {
    const links = fault.links.filter((link) => !link.includes(removed));
    return links.length === 0 ? [] : [{ ...fault, links } as ScriptedFault];
  }
  return [fault];
}

function withoutMember(grudge: Grudge, removed: NodeId): Grudge {
  const remaining = Object.entries(grudge)
    .filter(([to]) => to !== removed)
    .map(([to, senders]): [NodeId, NodeId[]] => [to, senders.filter((from) => from !== removed)]);
  return Object.fromEntries(remaining.filter(([, senders]) => senders.length > 0));
}
