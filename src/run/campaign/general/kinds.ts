import type { Traits } from '../../../../workloads/operations/operation.ts';
import { traitsOf } from '../../../../workloads/operations/traits.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import { COMPARE } from '../../../core/world/server-api.ts';
import { isCluster, isWeaklyConsistent, mayHaveLeader, type Subject } from './cluster.ts';
import {
  corruption,
  laggingNode,
  maintenanceOf,
  type NemesisDraw,
  outage,
  randomFaults,
  restarts,
  retries,
  slowNode,
  trialsAtSites,
} from './draw-faults.ts';
import { type LoadShape, MAX_SECONDS } from './draw-load.ts';
import {
  leaderChurn,
  longAbsence,
  lostMinority,
  memberChanges,
  memberSplits,
  mixedFaults,
  sideFaults,
  splitWrites,
} from './draw-replication.ts';

/** A kind of run in a general campaign. */
export interface Kind extends LoadShape {
  readonly name: string;
  /** Its share of a cell's work, relative to the other kinds. A whole number. */
  readonly weight: number;
  /** Adjusts its share of the work for a cell, but not its share of the seeds. */
  readonly weightFactor?: (subject: Subject) => number;
  /**
   * The number of nodes that it prefers. A single node costs a fraction of a cluster, and has no peers that hide a loss. A `cluster`
   * kind is left out for a system without clusters.
   */
  readonly size: 'fewest nodes' | 'cluster if possible' | 'cluster';
  /** The share of its clusters that have five nodes, or the system's default if that is more. */
  readonly largeShare?: number;
  /** The range of the time for which the clients are idle, in addition to the duration. */
  readonly idleSeconds?: readonly [min: number, max: number];
  readonly nemeses: readonly NemesisDraw[];
  /** Set if its threads always stall, because it can find only races. */
  readonly needsStalls?: true;
  /** Set if its faults may exceed the system's model. */
  readonly beyondModel?: true;
  /** Whether a workload can observe its effects. Default: always. */
  readonly applies?: (subject: Subject) => boolean;
}

const LOAD: LoadShape = { seconds: 14, operations: [800, 1_600], clusterShare: 0.3 };

/** An episode at a site takes seconds, and a cluster is unavailable for half of such a run. */
const SITE_LOAD: LoadShape = { ...LOAD, seconds: MAX_SECONDS, clusterSeconds: 24, clusterShare: 0.3 };

/** A run without faults has the most concurrency. A final outage shows what it has left unsynced. */
const QUIET = {
  ...LOAD,
  seconds: 8,
  nemeses: [outage, maintenanceOf('some'), restarts('seldom')],
  needsStalls: true,
  applies: (subject: Subject) => !isTransactional(subject),
} as const;

/** Isolation bugs need many transactions, which only runs without faults complete. */
const DENSE = { ...QUIET, operations: [2_400, 4_800], applies: isTransactional } as const;

/** The kind whose seeds each stand for a batch of native runs. Its other fields apply only if the servers cannot run natively. */
export const NATIVE = 'native';

/** These runs cost mainly their operations, and need only a few for each fault. */
const SPARSE = {
  size: 'cluster',
  seconds: 180,
  failovers: 10,
  operations: [80, 160],
  clusterShare: 1,
  holdsNodeBack: true,
} as const;

/** The nemesis requests most operations itself. */
const CHURN = {
  ...SPARSE,
  failovers: 20,
  operations: [10, 20],
  clientFactor: 1.5,
  steadyShare: 1,
  largeShare: 1 / 8,
  applies: mayHaveLeader,
} as const;

const MIXED = { ...SPARSE, steadyShare: 2 / 3, largeShare: 0.4 } as const;

/** Reconfiguration is usually the least tested part of a protocol. Three nodes can spare only one. */
const MEMBERSHIP = {
  ...SPARSE,
  weightFactor: () => 1.5,
  failovers: 20,
  steadyShare: 1,
  largeShare: 2 / 3,
  applies: ({ cell }: Subject) => cell.memberRules !== undefined && cell.spec.workload !== COMPARE,
} as const;

/** The kinds that test a replication protocol. Together they have their own share of a campaign's time. */
const REPLICATION: readonly Kind[] = [
  { name: 'churn by partitions', weight: 3, nemeses: [leaderChurn('partitions')], ...CHURN },
  { name: 'churn by delays', weight: 3, nemeses: [leaderChurn('delays')], ...CHURN },
  { name: 'churn by crashes', weight: 3, nemeses: [leaderChurn('crashes')], ...CHURN },
  { name: 'mixed faults', weight: 3, nemeses: [mixedFaults, maintenanceOf('few')], ...MIXED },
  { name: 'membership', weight: 2, nemeses: [memberChanges], ...MEMBERSHIP },
  { name: 'membership splits', weight: 3, nemeses: [memberSplits], ...MEMBERSHIP, operations: [30, 60] },
  {
    name: 'split writes',
    weight: 4,
    nemeses: [splitWrites],
    ...MIXED,
    operations: [400, 800],
    // Few clients make long sessions, in which updates depend on earlier reads.
    clientFactor: 1 / 3,
    steadyShare: 1 / 2,
    largeShare: 1 / 4,
    applies: ({ cell, deployment }) => deployment.leads === undefined || isWeaklyConsistent(cell),
  },
  {
    name: 'lost minority',
    weight: 2,
    nemeses: [lostMinority, sideFaults],
    ...MIXED,
    applies: ({ cell }) => cell.liveness.some(({ property }) => property === 'majority-progress'),
  },
  {
    // The idle minutes of a cluster with heartbeats cost as much as several other runs, and expiry matters most without a leader.
    name: 'long absence',
    weight: 1,
    weightFactor: ({ cell }) => (isWeaklyConsistent(cell) ? 3 : 1 / 4),
    nemeses: [longAbsence],
    ...SPARSE,
    failovers: 8,
    operations: [400, 600],
    largeShare: 0,
    idleSeconds: [70, 280],
  },
];

const KINDS: readonly Kind[] = [
  ...REPLICATION,
  {
    name: NATIVE,
    weight: 3,
    size: 'fewest nodes',
    ...QUIET,
    applies: ({ cell }) => cell.spec.workload === COMPARE,
  },
  {
    // Only a node that has fallen behind reaches the code for catching up, which can be interrupted in many ways.
    name: 'lag',
    weight: 3,
    size: 'cluster',
    nemeses: [laggingNode('interrupted'), maintenanceOf('few')],
    ...LOAD,
    holdsNodeBack: true,
  },
  { name: 'no faults', weight: 2, size: 'fewest nodes', ...QUIET },
  { name: 'transactions', weight: 2, size: 'fewest nodes', ...DENSE },
  {
    name: 'sites',
    weight: 2,
    size: 'fewest nodes',
    nemeses: [trialsAtSites('often'), maintenanceOf('most'), restarts('seldom')],
    ...SITE_LOAD,
    // Some crashes do harm only if the server has been idle.
    operations: [200, 1_600],
  },
  {
    name: 'sites with lag',
    weight: 2,
    size: 'cluster',
    nemeses: [laggingNode('uninterrupted'), trialsAtSites('seldom'), maintenanceOf('most')],
    ...SITE_LOAD,
    holdsNodeBack: true,
  },
  {
    // A server repairs corrupt data from its log, unless a graceful restart has replaced the log by a snapshot.
    name: 'corruption',
    weight: 2,
    size: 'cluster',
    nemeses: [corruption, maintenanceOf('some'), restarts('often')],
    ...LOAD,
    beyondModel: true,
    applies: (subject) => subject.cell.system.checksummedFiles !== undefined && showsLosses(subject),
  },
  {
    name: 'random crashes',
    weight: 1,
    size: 'fewest nodes',
    nemeses: [randomFaults, outage, maintenanceOf('some')],
    ...LOAD,
  },
  {
    name: 'power losses',
    weight: 1,
    size: 'fewest nodes',
    nemeses: [trialsAtSites('often', ['power-loss']), maintenanceOf('most'), restarts('seldom')],
    ...SITE_LOAD,
    operations: [200, 1_600],
    applies: showsLosses,
  },
  {
    // A later write to a lost page would repair it, so a whole episode must fit between two bursts.
    name: 'retry',
    weight: 1,
    size: 'fewest nodes',
    nemeses: [retries, maintenanceOf('few')],
    ...LOAD,
    seconds: MAX_SECONDS,
    clusterSeconds: 24,
    operations: [270, 540],
    burstPeriod: 4,
    applies: ({ cell: { operations = [] } }) => operations.length > 0,
  },
  {
    // A delay does most harm when other nodes carry on. It gets runs of its own, because a crash would clear the state that it leaves.
    name: 'delays',
    weight: 1,
    size: 'cluster if possible',
    nemeses: [slowNode, trialsAtSites('seldom', ['stall', 'partition']), maintenanceOf('most')],
    ...SITE_LOAD,
    holdsNodeBack: true,
  },
  { name: 'no faults in a cluster', weight: 1, size: 'cluster if possible', ...QUIET },
  { name: 'transactions in a cluster', weight: 2, size: 'cluster if possible', ...DENSE },
];

/** The kinds of run that suit a cell. */
export function kindsOf(subject: Subject): Kind[] {
  const hasClusters = isCluster(subject.deployment.nodes.max);
  return KINDS.filter(
    ({ size, applies }) => (size !== 'cluster' || hasClusters) && (applies?.(subject) ?? true),
  );
}

/** Each kind's share of its cell's work, among either the replication kinds or the others. */
export function sharesOf(kinds: readonly Kind[], subject: Subject): Map<string, number> {
  // A workload's weight reflects how much of the API it covers. Protocol bugs show best in a workload that notices every lost write.
  const { cell } = subject;
  const isSensitive = (showsLosses(subject) || isWeaklyConsistent(cell)) && cell.spec.workload !== COMPARE;
  const suitability = (isSensitive ? 1 : 1 / 8) / (cell.workload.weight ?? 1);
  const weightOf = ({ weight, weightFactor }: Kind) => weight * (weightFactor?.(subject) ?? 1);
  return new Map(
    kinds.map((kind) => {
      const { name } = kind;
      const group = kinds.filter((other) => testsReplication(other.name) === testsReplication(name));
      const share = weightOf(kind) / group.reduce((sum, other) => sum + weightOf(other), 0);
      return [name, testsReplication(name) ? suitability * share : share];
    }),
  );
}

export function testsReplication(kind: string): boolean {
  return REPLICATION.some(({ name }) => name === kind);
}

function isTransactional({ cell }: Subject): boolean {
  return operationsOf(cell).some(({ isTransaction }) => isTransaction);
}

/** Whether the workload notices most lost writes. */
export function showsLosses({ cell }: Subject): boolean {
  return !operationsOf(cell).some(({ hidesLosses }) => hidesLosses);
}

function operationsOf({ spec: { workload }, system }: SystemTest): Traits[] {
  return system.serves[workload]!.map((f) => traitsOf(workload, f));
}
