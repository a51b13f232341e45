import { blindSpot } from '../../../checkers/blind-spot.ts';
import type { BlindSpot, Verdict } from '../../../checkers/checker.ts';
import type { BlindSpotName } from '../../../checkers/glossary/blind-spots.ts';
import { list } from '../../../checkers/history/describe.ts';
import { permanentlyKilled } from '../../../checkers/history/faulty-nodes.ts';
import type { History } from '../../../histories/history.ts';
import {
  FINAL_STEP,
  MAINTENANCE_DONE,
  VERSION_CHANGED,
  type VersionChange,
} from '../../../histories/maintenance-events.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import type { SystemTest } from '../../core/spec/resolve.ts';
import { nodesIn, testedGroupsIn } from '../../core/world/topology.ts';
import { PREVIOUS } from '../../core/world/versions.ts';
import { upgradeTargetsOf } from '../perform/fault-kinds.ts';

type Change = VersionChange & { readonly node: NodeId; readonly index: number };

/** The advice for an upgrade or a rollback that ran out of time. */
export const UPGRADE_REMEDY = 'raise --time-limit, or lower the interval of the maintenance nemesis';

const UPGRADE = 'ineffective-fault:maintenance/upgrade';
/** The gap that a run closes by upgrading all its nodes. */
export const COMPLETE_UPGRADE = 'ineffective-fault:maintenance/upgrade/complete';
const ROLLBACK = 'ineffective-fault:maintenance/upgrade/rollback';

/**
 * Reports an upgrade that did not reach all its nodes, or that did not change their code. Each of the `gaps` has its own name, so that
 * only a run which achieves the same thing closes it.
 */
export function upgradeEvidence(test: SystemTest, history: History): { spots: BlindSpot[]; gaps: string[] } {
  const spots: BlindSpot[] = [];
  const gaps: string[] = [];
  if (!hasVersions(test, history)) return { spots, gaps };
  const expect = (name: BlindSpotName, isReached: boolean, text: string): void => {
    gaps.push(name);
    if (!isReached) spots.push(blindSpot(name, text));
  };
  const changes = changesIn(history);
  expect(UPGRADE, changes.length > 0, 'no node was upgraded, so the new version never ran');
  const gone = permanentlyKilled(history);
  const nodes = upgradesByProcedure(test) ? testedNodesOf(test) : nodesToUpgrade(test);
  const hasAllNodes = nodes.every((node) => gone.has(node) || changes.some((change) => change.node === node));
  const lacksFinalStep =
    test.maintenanceRules?.upgrade?.finalize !== undefined &&
    ![...history].some(
      ({ f, value }) => f === MAINTENANCE_DONE && (value as { operation: string }).operation === FINAL_STEP,
    );
  if (nodes.length > 0)
    expect(
      COMPLETE_UPGRADE,
      hasAllNodes && !lacksFinalStep,
      hasAllNodes
        ? `the upgrade is unfinished, because ${FINAL_STEP} did not succeed; it needs all nodes upgraded and ready`
        : `the faults ended before the upgrade had reached every node; ${UPGRADE_REMEDY}`,
    );
  if (wantsRollback(test))
    expect(
      ROLLBACK,
      changes.some(({ version }) => version === PREVIOUS),
      `the faults ended before any node was rolled back; ${UPGRADE_REMEDY}`,
    );
  const unchanged = [
    ...new Set(changes.flatMap(({ node, isUnchanged }) => (isUnchanged ? node : []))),
  ].sort();
  if (unchanged.length > 0)
    spots.push(
      blindSpot(
        'ineffective-fault:maintenance/upgrade/code',
        `the upgrade is not known to change the code of ${list(unchanged)}`,
      ),
    );
  return { spots, gaps };
}

/** Adds to each anomaly the versions that the nodes ran at its last event. */
export function withVersionsNamed(verdict: Verdict, test: SystemTest, history: History): Verdict {
  if (verdict.anomalies.length === 0 || !hasVersions(test, history)) return verdict;
  const changes = changesIn(history);
  const first = test.spec.upgradeFrom === undefined ? 'initial' : PREVIOUS;
  const anomalies = verdict.anomalies.map((anomaly) => {
    const { ops, message } = anomaly;
    const end =
      ops.length === 0 ? history.length : ops.reduce((last, i) => Math.max(last, i, history.pair[i] ?? i), 0);
    const nodesByVersion = new Map<string, NodeId[]>();
    for (const node of testedNodesOf(test)) {
      const version = changes.findLast((change) => change.node === node && change.index <= end)?.version;
      const name =
        version === PREVIOUS ? `${PREVIOUS}, after a rollback,` : (version ?? first) || "the machine's";
      nodesByVersion.set(name, [...(nodesByVersion.get(name) ?? []), node]);
    }
    const versions = [...nodesByVersion].map(([name, nodes]) => `${name} on ${list(nodes)}`);
    return { ...anomaly, message: `${message} (Versions: ${versions.join('; ')}.)` };
  });
  return { ...verdict, anomalies };
}

function hasVersions(test: SystemTest, history: History): boolean {
  return (
    test.spec.upgradeFrom !== undefined ||
    upgradeTargetsOf(test).length > 0 ||
    history.fCode(VERSION_CHANGED) >= 0
  );
}

function wantsRollback({ spec: { script }, nemeses }: SystemTest): boolean {
  return (
    script?.faults.some((fault) => fault.kind === 'maintenance/upgrade' && fault.version === PREVIOUS) ??
    nemeses.some(({ parameters: { kinds } }) => String(kinds).includes('rollback'))
  );
}

function upgradesByProcedure({ spec: { script, upgradeFrom }, nemeses }: SystemTest): boolean {
  if (script !== undefined || upgradeFrom === undefined) return false;
  return nemeses.some(({ parameters: { kinds } }) => String(kinds).includes('procedure'));
}

/** The nodes that a complete upgrade must reach. Empty if the test plans none. */
export function nodesToUpgrade(test: SystemTest): NodeId[] {
  const { script } = test.spec;
  if (script !== undefined)
    return script.faults.flatMap((fault) => (fault.kind === 'maintenance/upgrade' ? fault.node : []));
  // The other kinds leave the cluster mixed.
  const upgradesAll = test.nemeses.some(
    ({ parameters: { kinds, hosts } }) => hosts === undefined && String(kinds).includes('upgrade'),
  );
  return upgradesAll ? testedNodesOf(test) : [];
}

function testedNodesOf({ topology }: SystemTest): NodeId[] {
  return nodesIn(testedGroupsIn(topology));
}

function changesIn(history: History): Change[] {
  const changes: Change[] = [];
  for (let index = 0; index < history.length; index++)
    if (history.fName(index) === VERSION_CHANGED)
      changes.push({ ...(history.value(index) as VersionChange), node: history.node(index)!, index });
  return changes;
}
