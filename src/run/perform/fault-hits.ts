import { type FaultSpan, faultsOf, hadEffect } from '../../../checkers/history/fault-spans.ts';
import type { History } from '../../../histories/history.ts';
import {
  MAINTENANCE_DONE,
  MAINTENANCE_FAILED,
  VERSION_CHANGED,
} from '../../../histories/maintenance-events.ts';
import { MEMBER_JOINED, MEMBER_LEFT, MEMBER_RETIRED } from '../../../histories/member-events.ts';
import { faultOfOp, type NodeId } from '../../core/faults/fault.ts';
import { findFaultDeclaration, KINDS } from '../../core/faults/kinds.ts';
import { nodesNamedBy } from '../../core/spec/validate-script.ts';
import { type MaintenanceRules, WIPE } from '../../core/world/maintenance-rules.ts';
import { groupOf, rolesIn, type Topology } from '../../core/world/topology.ts';

/** The prefix of the counters for the faults that took effect. */
export const HIT = 'hit:';

/** A kill that the final healing does not undo. */
export const PERMANENT_KILL = 'permanent kill';

/** An operation with `isTraffic`. */
export const TRAFFIC = 'background traffic';

/** These faults only request a change. The event that completes the change counts instead. */
const CHANGES = {
  members: KINDS['members/leave'],
  upgrade: KINDS['maintenance/upgrade'],
  wipe: KINDS['maintenance/wipe'],
} as const;

/** The maintenance that a system declares. Restarts and upgrades end with the same event. */
interface Declared extends Pick<MaintenanceRules, 'procedures' | 'traffic'> {
  readonly operations: readonly string[];
}

type Hit = readonly [fault: string, nodes: readonly NodeId[]];

/** Names the counter for a fault, by its name in findings: `hit:power loss`, or for one role `hit:power loss:volume`. */
export function hitCounter(fault: string, role?: string): string {
  return role === undefined ? HIT + fault : `${HIT}${fault}:${role}`;
}

/** Counts the faults that took effect, in all and for each role. Counters that would be zero are absent. */
export function countHits(history: History, topology: Topology, declared: Declared): Record<string, number> {
  const hits = faultsOf(history)
    .spans.filter((span) => hadEffect(span, history))
    .map((span) => hitOf(span, history, topology));
  for (let i = 0; i < history.length; i++) hits.push(changeAt(i, history, declared));
  const counts: Record<string, number> = {};
  for (const [fault, nodes] of hits.filter((hit) => hit !== undefined)) {
    const roles = rolesIn(nodes.flatMap((node) => groupOf(topology, node) ?? []));
    for (const counter of [undefined, ...roles].map((role) => hitCounter(fault, role)))
      counts[counter] = (counts[counter] ?? 0) + 1;
  }
  return counts;
}

function hitOf({ kind, from }: FaultSpan, history: History, topology: Topology): Hit | undefined {
  const declaration = findFaultDeclaration(kind);
  if (!declaration?.finding || Object.values<object>(CHANGES).includes(declaration)) return undefined;
  const fault = faultOfOp(kind, history.value(from));
  const nodes = nodesNamedBy(fault).filter((node) => groupOf(topology, node) !== undefined);
  return ['forever' in fault && fault.forever ? PERMANENT_KILL : declaration.finding[1], mostAffected(nodes)];
}

/** A network fault names a node once for each of its affected links. Isolating one node is no test of the others. */
function mostAffected(nodes: readonly NodeId[]): NodeId[] {
  const links = new Map<NodeId, number>();
  for (const node of nodes) links.set(node, (links.get(node) ?? 0) + 1);
  const most = Math.max(...links.values());
  return [...links.keys()].filter((node) => links.get(node) === most);
}

function changeAt(i: number, history: History, declared: Declared): Hit | undefined {
  const { operations, procedures, traffic } = declared;
  const f = history.fName(i);
  const hit = (fault: string): Hit => [fault, [history.node(i) ?? '']];
  if (f === MEMBER_LEFT || f === MEMBER_JOINED || f === MEMBER_RETIRED)
    return hit(CHANGES.members.finding[1]);
  if (f === VERSION_CHANGED) return hit(CHANGES.upgrade.finding[1]);
  if (f !== MAINTENANCE_DONE && f !== MAINTENANCE_FAILED) return undefined;
  const { operation } = history.value(i) as { readonly operation: string };
  // An operation also fails if it crashes the server.
  if (operations.includes(operation)) return hit(KINDS['maintenance/run'].label);
  if (traffic?.includes(operation)) return hit(TRAFFIC);
  if (f === MAINTENANCE_FAILED || !Array.isArray(procedures[operation])) return undefined;
  return hit(operation === WIPE ? CHANGES.wipe.finding[1] : KINDS['maintenance/procedure'].label);
}
