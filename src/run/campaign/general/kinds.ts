import type { Traits } from '../../../../workloads/operations/operation.ts';
import { traitsOf } from '../../../../workloads/operations/traits.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import { COMPARE } from '../../../core/world/server-api.ts';
import { isCluster } from './cluster.ts';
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

/** A kind of run in a general campaign. */
export interface Kind extends LoadShape {
  readonly name: string;
  /** Its share of a cell's work, relative to the other kinds. A whole number. */
  readonly weight: number;
  /**
   * The number of nodes that it prefers. A single node costs a fraction of a cluster, and has no peers that hide a loss. A `cluster`
   * kind is left out for a system without clusters.
   */
  readonly size: 'fewest nodes' | 'cluster if possible' | 'cluster';
  readonly nemeses: readonly NemesisDraw[];
  /** Set if its threads always stall, because it can find only races. */
  readonly needsStalls?: true;
  /** Set if its faults may exceed the system's model. */
  readonly beyondModel?: true;
  /** Whether a workload can observe its effects. Default: always. */
  readonly applies?: (cell: SystemTest) => boolean;
}

const LOAD: LoadShape = { seconds: 14, operations: [800, 1_600], clusterShare: 0.4 };

/** An episode at a site takes seconds, and a cluster is unavailable for half of such a run. */
const SITE_LOAD: LoadShape = { ...LOAD, seconds: MAX_SECONDS, clusterShare: 0.8 };

/** A run without faults has the most concurrency. A final outage shows what it has left unsynced. */
const QUIET = {
  ...LOAD,
  seconds: 8,
  nemeses: [outage, maintenanceOf('some'), restarts('seldom')],
  needsStalls: true,
  applies: (cell: SystemTest) => !isTransactional(cell),
} as const;

/** Isolation bugs need many transactions, which only runs without faults complete. */
const DENSE = { ...QUIET, operations: [2_400, 4_800], applies: isTransactional } as const;

/** The kind whose seeds each stand for a batch of native runs. Its other fields apply only if the servers cannot run natively. */
export const NATIVE = 'native';

const KINDS: readonly Kind[] = [
  {
    name: NATIVE,
    weight: 3,
    size: 'fewest nodes',
    ...QUIET,
    applies: ({ spec }) => spec.workload === COMPARE,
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
    applies: (cell) => cell.system.checksummedFiles !== undefined && showsLosses(cell),
  },
  {
    name: 'random faults',
    weight: 1,
    size: 'cluster if possible',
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
    operations: [270, 540],
    burstPeriod: 4,
    applies: ({ operations = [] }) => operations.length > 0,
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

/** The kinds of run that suit a cell whose system supports up to `maxNodes` nodes. */
export function kindsOf(cell: SystemTest, maxNodes: number): Kind[] {
  return KINDS.filter(
    ({ size, applies }) => (size !== 'cluster' || isCluster(maxNodes)) && (applies?.(cell) ?? true),
  );
}

function isTransactional(cell: SystemTest): boolean {
  return operationsOf(cell).some(({ isTransaction }) => isTransaction);
}

/** Whether the workload notices most lost writes. */
function showsLosses(cell: SystemTest): boolean {
  return !operationsOf(cell).some(({ hidesLosses }) => hidesLosses);
}

function operationsOf({ spec: { workload }, system }: SystemTest): Traits[] {
  return system.serves[workload]!.map((f) => traitsOf(workload, f));
}
