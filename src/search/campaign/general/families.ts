import type { Group, Share } from '../../../core/spec/campaign/campaign.ts';
import { COMPARE } from '../../../core/world/server-api.ts';
import { PERMANENT_KILL, TRAFFIC } from '../../../run/perform/fault-hits.ts';
import { isPath } from '../../../run/user-files/user-module.ts';
import {
  builtInWorkloadOf,
  isCluster,
  isWeaklyConsistent,
  mayHaveLeader,
  type Subject,
  showsLosses,
} from './cluster.ts';
import * as local from './draw-faults.ts';
import { type LoadShape, MAX_SECONDS } from './draw-load.ts';
import { memberChanges } from './draw-membership.ts';
import * as operations from './draw-operations.ts';
import { orOneProcess, singleProcesses } from './draw-processes.ts';
import * as replicated from './draw-replication.ts';
import { inTurn, type NemesisDraw } from './fault-setting.ts';

/** A family of faults. It can be the focus of a run, or join a run that has another focus. */
export interface Family {
  readonly name: string;
  /** Whether the module and the workload permit it. The system's model is checked for each nemesis. Default: always. */
  readonly applies?: (subject: Subject) => boolean;
  readonly needsCluster?: true;
  /** Whether its faults outlast the healing. They may slow down the final reads, so the clients keep their usual timeout. */
  readonly isPermanent?: true;
  /** Whether it must not share a run with another family. It suffices that either family says so. */
  readonly excludes?: (other: string) => boolean;
  /** The names of its faults, as in findings. It had no effect if none of them struck. Default: any run with it counts. */
  readonly faults?: readonly string[];
  /** Its name in a summary. Default: `name`. */
  readonly label?: string;
  readonly focus?: Focus;
  /** The probability that it joins a mixed run, and its nemeses in a run with another focus. */
  readonly joins?: readonly [probability: number, draw: NemesisDraw];
}

/** The runs that concentrate on one family. */
export interface Focus extends LoadShape {
  /** Default: `other`. */
  readonly group?: Group;
  /** Its share of its group's time. */
  readonly weight: number | ((subject: Subject) => number);
  /** Its weight in the group `other` if the system cannot form a cluster. It would otherwise get all the time for replication. */
  readonly soloWeight?: number;
  /** Absent if it has no faults of its own. */
  readonly draw?: NemesisDraw;
  /** The probabilities of the families that must join more often than usual. */
  readonly favours?: Readonly<Record<string, number>>;
  /**
   * How many of a campaign's first runs take its draws in order, and are joined only by the favoured families. Most protocol bugs show
   * soonest under one aimed nemesis.
   */
  readonly unmixedRuns?: number;
  /** Whether it runs on a cluster if the system can form one. */
  readonly prefersCluster?: true;
  /** The share of its clusters that have five nodes. */
  readonly largeShare?: number;
  /** The range of the time for which the clients are idle, in addition to the duration. */
  readonly idleSeconds?: readonly [min: number, max: number];
  readonly beyondModel?: true;
}

/** The group and the weight of a focus for this system. */
export function shareOf({ group = 'other', weight, soloWeight }: Focus, subject: Subject): Share {
  if (soloWeight !== undefined && !isCluster(subject.deployment.nodes.max))
    return { group: 'other', weight: soloWeight };
  return { group, weight: typeof weight === 'number' ? weight : weight(subject) };
}

/** The focus whose seeds each stand for a batch of native runs. Its draw applies only if the servers cannot run natively. */
export const NATIVE = 'native';

const BURSTS = { seconds: 14 } as const;

/** An episode at a site takes seconds, and some crashes do harm only if the server has been idle. Most rare sites are in maintenance. */
const AT_SITES = { seconds: MAX_SECONDS, operations: 800, favours: { maintenance: 7 / 8 } } as const;

/** A run without faults has the most concurrency. A power loss shows what it has left unsynced. */
const QUIET = { seconds: 8, favours: { 'power losses': 1 / 2, maintenance: 2 / 3 } } as const;

/** Long runs share the cost of the boot and of the recovery check among many faults. */
const PROTOCOL = { group: 'replication', seconds: 180, failovers: 20, unmixedRuns: 1 } as const;

const removesNodes = (family: string): boolean => family === 'membership' || family === 'lost minority';

/** The focus whose runs have only cards. */
export const MIXED = 'mixed';

/** The family whose runs start in the previous release. */
export const UPGRADES = 'upgrades';

/** The families of the survey's deck, the most dangerous first. */
export const BASIC: readonly Family[] = [
  {
    name: 'power losses',
    faults: ['power loss'],
    focus: {
      ...AT_SITES,
      weight: (subject) => (showsLosses(subject) ? 3 : 1 / 2),
      draw: inTurn(local.outages, local.trials('pause', ['power-loss'])),
    },
    joins: [1 / 3, local.powerLosses],
  },
  {
    name: 'partitions',
    needsCluster: true,
    faults: ['partition'],
    focus: {
      ...PROTOCOL,
      weight: 10,
      draw: replicated.frequentPartitions,
      favours: { kills: 1 / 2, 'clock skew': 2 / 3 },
      failovers: 10,
      largeShare: 1 / 3,
    },
    joins: [3 / 4, replicated.partitions],
  },
  { name: 'kills', faults: ['kill'], joins: [1 / 2, orOneProcess('kill', local.kills)] },
  {
    // Reconfiguration is usually the least tested part of a protocol. Three nodes can spare only one.
    name: 'membership',
    needsCluster: true,
    applies: ({ cell }) => cell.memberRules !== undefined && builtInWorkloadOf(cell) !== COMPARE,
    faults: ['membership change'],
    label: 'membership changes',
    focus: {
      ...PROTOCOL,
      weight: 20,
      draw: inTurn(...(['quorums', 'routine', 'splits'] as const).map(memberChanges)),
      favours: { maintenance: 1 / 2, churn: 1 / 3 },
      failovers: 24,
      largeShare: 1 / 2,
    },
    joins: [2 / 3, memberChanges('routine')],
  },
  { name: 'maintenance', faults: ['maintenance'], joins: [1 / 2, local.maintenance] },
  { name: TRAFFIC, faults: [TRAFFIC], joins: [1 / 3, local.traffic] },
  {
    // A later write to a lost page would repair it, so a whole retry must fit between two bursts.
    name: 'disk errors',
    faults: ['disk error', 'full disk'],
    focus: { weight: 1, draw: local.retries, seconds: MAX_SECONDS, operations: 400, burstPeriod: 4 },
    joins: [1 / 3, local.diskErrors],
  },
  { name: 'pauses', faults: ['pause'], joins: [1 / 3, orOneProcess('pause', local.pauses)] },
  { name: 'restarts', faults: ['restart'], joins: [1 / 3, local.restarts] },
  {
    name: 'slow disks',
    faults: ['slow disk'],
    focus: { ...AT_SITES, weight: 1, draw: local.hangs },
    joins: [1 / 4, local.slowDisks],
  },
  { name: 'clock skew', faults: ['clock skew'], joins: [1 / 4, local.clockSkew] },
  {
    name: 'link faults',
    faults: ['slow links', 'connection reset'],
    label: 'slow or reset links',
    joins: [1 / 3, local.linkFaults],
  },
  {
    // The built-in clients never repeat a request.
    name: 'lost responses',
    faults: ['connection reset'],
    label: 'lost responses to clients',
    applies: ({ cell }) => isPath(cell.spec.system) && builtInWorkloadOf(cell) !== COMPARE,
    joins: [1 / 3, local.lostResponses],
  },
  {
    // This is the only family that kills for good. A minority of the nodes could be a majority of the remaining members.
    name: 'lost minority',
    isPermanent: true,
    needsCluster: true,
    applies: ({ cell }) =>
      cell.spec.model.nodes === 'crash-stop' ||
      cell.liveness.some(({ property }) => property === 'majority-progress'),
    excludes: (other) => other === 'membership',
    faults: [PERMANENT_KILL],
    label: 'permanent kills',
    joins: [1 / 6, replicated.lostMinority],
  },
];

export const FAMILIES: readonly Family[] = [
  ...BASIC,
  {
    name: MIXED,
    focus: { ...PROTOCOL, weight: 20, soloWeight: 2, failovers: 30, prefersCluster: true, largeShare: 1 / 3 },
  },
  {
    name: 'churn',
    label: 'repeated loss of the leader',
    needsCluster: true,
    applies: mayHaveLeader,
    focus: {
      ...PROTOCOL,
      weight: 24,
      draw: replicated.churn,
      unmixedRuns: 4,
      operations: 24,
      requestsLoad: true,
    },
    joins: [1 / 8, replicated.churn],
  },
  {
    // These cuts join other runs as part of the family `partitions`.
    name: 'partitions between roles',
    faults: ['partition'],
    focus: { ...PROTOCOL, weight: 16, draw: replicated.rolePartitions, favours: { kills: 1 / 2 } },
  },
  // These faults join other runs as part of the families `kills` and `pauses`.
  {
    name: 'single processes',
    label: 'faults of single processes',
    focus: { ...PROTOCOL, weight: 8, draw: singleProcesses },
  },
  {
    // Only a node that has fallen behind reaches the code for catching up.
    name: 'lag',
    needsCluster: true,
    focus: {
      ...BURSTS,
      group: 'replication',
      weight: ({ cell }) => (isWeaklyConsistent(cell) ? 2 : 4),
      draw: inTurn(...(['interrupted', 'interrupted', 'uninterrupted'] as const).map(replicated.lag)),
      favours: { sites: 1 / 3, maintenance: 1 / 2 },
    },
    joins: [1 / 8, replicated.lag('uninterrupted')],
  },
  {
    // Idle minutes are expensive with heartbeats, and more so with other faults. Expiry matters most without a leader.
    name: 'long absence',
    needsCluster: true,
    excludes: () => true,
    focus: {
      ...PROTOCOL,
      weight: ({ cell }) => (isWeaklyConsistent(cell) ? 6 : 1 / 4),
      draw: replicated.longAbsence,
      failovers: 8,
      largeShare: 0,
      idleSeconds: [70, 280],
    },
  },
  {
    // A node that has left could not be upgraded.
    name: UPGRADES,
    faults: ['upgrade'],
    applies: ({ cell, upgradeFrom }) => upgradeFrom !== undefined && builtInWorkloadOf(cell) !== COMPARE,
    excludes: (other) => other === 'membership',
    focus: {
      ...PROTOCOL,
      weight: 56,
      draw: operations.upgrades,
      favours: { maintenance: 1 / 2, [TRAFFIC]: 7 / 8 },
      unmixedRuns: 4,
      prefersCluster: true,
    },
  },
  {
    name: 'replaced disks',
    faults: ['replaced disk'],
    needsCluster: true,
    excludes: removesNodes,
    focus: { ...PROTOCOL, weight: 12, draw: operations.wipes, favours: { maintenance: 1 / 2 } },
  },
  {
    name: 'procedures',
    faults: ['procedure'],
    excludes: removesNodes,
    focus: { ...PROTOCOL, weight: 10, soloWeight: 2, draw: operations.procedures, prefersCluster: true },
  },
  {
    // Few workloads permit a restore, so it would seldom get its turn among the other procedures.
    name: 'restores',
    faults: ['procedure'],
    excludes: removesNodes,
    focus: {
      ...PROTOCOL,
      weight: 10,
      soloWeight: 2,
      draw: operations.restores,
      failovers: 10,
      prefersCluster: true,
    },
  },
  {
    name: 'sites',
    focus: { ...AT_SITES, weight: 3, draw: local.trials('pause') },
    joins: [1 / 16, local.trials('long')],
  },
  {
    // The intact majority must have every write, so no other fault may hold a node back. A server repairs corrupt data from its log,
    // unless a graceful restart has replaced the log by a snapshot.
    name: 'corruption',
    needsCluster: true,
    applies: (subject) => subject.cell.system.checksummedFiles !== undefined && showsLosses(subject),
    excludes: (other) => !['maintenance', 'restarts', 'clock skew', 'lost responses'].includes(other),
    faults: ['corruption'],
    focus: {
      ...BURSTS,
      weight: 2,
      draw: local.corruption,
      favours: { restarts: 1, maintenance: 2 / 3 },
      beyondModel: true,
    },
  },
  { name: 'load', focus: { ...QUIET, weight: 3 } },
  {
    name: NATIVE,
    applies: ({ cell }) => cell.spec.workload === COMPARE,
    focus: { ...QUIET, group: 'native', weight: 3 },
  },
];
