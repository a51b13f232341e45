// The scenarios. Each run has one, which gives it its main faults and its load.
import type { Group, Share } from '../../../core/spec/campaign/campaign.ts';
import { COMPARE } from '../../../core/world/server-api.ts';
import { TRAFFIC } from '../../../run/perform/fault-hits.ts';
import { failovers, inTurn, permitted, time, varied } from './fault-setting.ts';
import { type Faults, outages, partitions } from './fault-types.ts';
import { memberChanges, procedures, restores, retries, upgrades, wipes } from './operator-tasks.ts';
import { cutsBetweenRoles, responsesToRouters, singleProcesses } from './roles.ts';
import {
  absence,
  churn,
  corruption,
  deposedLeaders,
  lag,
  linksUnderLoad,
  pausedLeaders,
  recoveries,
  trialsAtSites,
} from './scenario-nemeses.ts';
import {
  isCluster,
  isCompare,
  isTransactional,
  isWeaklyConsistent,
  mayAcceptConflicts,
  mayHaveLeader,
  mayRepeatRequests,
  type Subject,
  showsLosses,
} from './subject.ts';

export interface Scenario extends Faults {
  readonly group: Group;
  /** Its share of its group's time. */
  readonly weight: number | ((subject: Subject) => number);
  /** The probability of a single node, or rarely two, if the system permits that. Default: 0. */
  readonly singleNode?: number;
  /** Whether its faults concern one node, so that the smallest cluster is enough. */
  readonly isLocal?: true;
  /** The longest duration, in failover times or else in seconds. A run lasts at least two thirds as long. */
  readonly failovers?: number;
  readonly seconds?: number;
  /** The range of the time for which the clients are idle, in addition to the duration. */
  readonly idleSeconds?: readonly [min: number, max: number];
  /** `steady`: at least the usual rate, without bursts. `requested`: the nemesis requests most operations. Default: random. */
  readonly load?: 'steady' | 'requested';
  /** Whether the workload keeps its default parameters. Drawn parameters may switch its transactions off. */
  readonly keepsShape?: true;
  /** The most operations at the usual density, unless the load is steady. Default: 1,200. */
  readonly operations?: number;
  /** The time between two bursts of operations, s. */
  readonly burstPeriod?: number;
  /** The probabilities of the fault types that it needs more often than usual. */
  readonly favours?: Readonly<Record<string, number>>;
  /** How many of its first runs have the smallest cluster, and only its own faults. Most protocol bugs show soonest that way. */
  readonly firstRuns?: number;
  readonly beyondModel?: true;
}

/** The scenario that has only a random set of fault types. */
export const SWARM = 'swarm';

export const RECOVERIES = 'recoveries';

export const FAILOVERS = 'failovers under load';

export const RETRIES = 'retries in transactions';

/** The scenario whose runs start in the previous release. */
export const UPGRADES = 'upgrades';

/** The scenario whose seeds each stand for a batch of native runs. Its draw applies only if the servers cannot run natively. */
export const NATIVE = 'native';

/** Long runs share the cost of the boot and of the recovery check among many faults. */
const REPLICATION = { group: 'replication', failovers: 20, firstRuns: 1 } as const;

const LOCAL = { group: 'other', singleNode: 2 / 3, isLocal: true } as const;

/** An episode at a site takes seconds, and some crashes do harm only if the server has been idle. Most rare sites are in maintenance. */
const AT_SITES = { ...LOCAL, seconds: 42, operations: 800, favours: { maintenance: 7 / 8 } } as const;

/** A run without faults has the most concurrency. A power loss shows what it has left unsynced. */
const QUIET = { ...LOCAL, seconds: 8, favours: { 'power losses': 1 / 2, maintenance: 2 / 3 } } as const;

const removesNodes = (other: string): boolean => other === 'membership' || other === 'lost minority';

export const SCENARIOS: readonly Scenario[] = [
  { name: SWARM, ...REPLICATION, weight: 20, firstRuns: 3 },
  {
    // Mature systems survive single faults. Other faults would change the steps, or cure the damage before it matters.
    name: RECOVERIES,
    label: 'faults during recoveries',
    ...REPLICATION,
    weight: (subject) => (subject.sizes.some(isCluster) && !isWeaklyConsistent(subject.test) ? 56 : 12),
    singleNode: 1 / 8,
    failovers: 48,
    load: 'requested',
    excludes: (other) => other !== 'maintenance',
    draw: recoveries,
  },
  {
    // A follower rejects a request while the leader has more to send. No leader changes, so these trials are short.
    name: 'brief disk errors',
    ...REPLICATION,
    weight: 3,
    isLocal: true,
    load: 'requested',
    needsCluster: true,
    excludes: () => true,
    draw: (run) => permitted('recoveries', run, { of: ['backlog'], kinds: ['eio'] }),
  },
  {
    name: 'churn',
    label: 'repeated loss of the leader',
    ...REPLICATION,
    weight: 56,
    load: 'requested',
    operations: 24,
    firstRuns: 4,
    needsCluster: true,
    applies: mayHaveLeader,
    // A restart rebuilds a node's state from its log, which hides an earlier divergence.
    draw: inTurn(
      churn(0, ['pause', 'clock', 'maintenance']),
      churn(0, ['power-loss', 'vote', 'kill', 'hold']),
      churn(0.75, ['isolate']),
      churn(0, ['hang', 'hold', 'late', 'one-way', 'bridge']),
    ),
  },
  {
    // Unlike in churn, each leader serves the load for a while, so that it fails with requests in flight.
    name: FAILOVERS,
    ...REPLICATION,
    weight: 20,
    failovers: 16,
    load: 'steady',
    needsCluster: true,
    applies: mayHaveLeader,
    favours: { 'late requests': 1 / 4 },
    draw: (run) => {
      const leaders = inTurn(pausedLeaders, deposedLeaders)(run);
      return leaders.length === 0 ? [] : [...leaders, ...linksUnderLoad(run)];
    },
  },
  {
    // A transaction takes several requests, whose order a retry can change.
    name: RETRIES,
    group: 'replication',
    weight: 20,
    seconds: 14,
    load: 'steady',
    isLocal: true,
    keepsShape: true,
    applies: (subject) => isTransactional(subject) && mayRepeatRequests(subject),
    excludes: () => true,
    draw: (run) =>
      permitted('reconnect', run, {
        kind: 'retried-requests',
        between: ['clients'],
        interval: time(run, 'instant'),
        duration: time(run, 'pause'),
      }),
  },
  {
    // Without a leader, both sides accept conflicting writes, and partial partitions let an update overtake its dependencies.
    name: 'partitions',
    ...REPLICATION,
    weight: 10,
    failovers: 10,
    needsCluster: true,
    applies: mayAcceptConflicts,
    favours: { kills: 1 / 2, 'clock skew': 2 / 3 },
    draw: inTurn(
      (run) => partitions(run, { kinds: ['bridge', 'ring'], interval: failovers(run, 1 / 4, 1) }),
      (run) => partitions(run, { kinds: ['random-halves', 'one'], interval: failovers(run, 1 / 4, 1) }),
      (run) => partitions(run, { kinds: ['bridge'], interval: failovers(run, 1 / 4, 1) }),
      (run) => partitions(run, { interval: failovers(run, 3 / 4, 2) }),
    ),
  },
  {
    // Reconfiguration is usually the least tested part of a protocol.
    name: 'membership',
    ...REPLICATION,
    weight: 20,
    failovers: 24,
    needsCluster: true,
    favours: { maintenance: 1 / 2 },
    draw: inTurn(
      memberChanges('quorums'),
      memberChanges('routine'),
      memberChanges('splits'),
      memberChanges('abandon'),
    ),
  },
  {
    name: 'partitions between roles',
    ...REPLICATION,
    weight: 16,
    hits: ['partition'],
    favours: { kills: 1 / 2 },
    draw: (run) => [...cutsBetweenRoles(run), ...responsesToRouters(run)],
  },
  {
    name: 'single processes',
    label: 'faults of single processes',
    ...REPLICATION,
    weight: 8,
    draw: singleProcesses,
  },
  {
    // A node catches up under load, from peers that have restarted meanwhile.
    name: 'lag',
    group: 'replication',
    weight: ({ test }) => (isWeaklyConsistent(test) ? 2 : 4),
    seconds: 14,
    needsCluster: true,
    favours: { maintenance: 1 / 2 },
    draw: inTurn(lag(['maintenance', 'kill-leader']), lag(['none'])),
  },
  {
    // Expiry matters most without a leader. Idle minutes are expensive with heartbeats, and more so with other faults.
    name: 'long absence',
    ...REPLICATION,
    weight: ({ test }) => (isWeaklyConsistent(test) ? 6 : 1 / 4),
    failovers: 8,
    idleSeconds: [70, 280],
    needsCluster: true,
    excludes: () => true,
    draw: inTurn(
      absence('partition', ['none']),
      absence('partition', ['none', 'kill-leader']),
      absence('partition', ['kill-leader']),
      absence('kill', ['none', 'kill-leader']),
    ),
  },
  {
    name: UPGRADES,
    ...REPLICATION,
    weight: 56,
    firstRuns: 4,
    hits: ['upgrade'],
    applies: (subject) => subject.upgradeFrom !== undefined && !isCompare(subject),
    // A node that has left could not be upgraded.
    excludes: (other) => other === 'membership',
    favours: { maintenance: 1 / 2, [TRAFFIC]: 7 / 8 },
    draw: upgrades,
  },
  {
    name: 'replaced disks',
    ...REPLICATION,
    weight: 12,
    hits: ['replaced disk'],
    needsCluster: true,
    excludes: removesNodes,
    favours: { maintenance: 1 / 2 },
    draw: wipes,
  },
  {
    name: 'procedures',
    ...REPLICATION,
    weight: 10,
    hits: ['procedure'],
    excludes: removesNodes,
    draw: procedures,
  },
  {
    // Few workloads permit a restore, so it would seldom get its turn among the other procedures.
    name: 'restores',
    ...REPLICATION,
    weight: 10,
    failovers: 10,
    hits: ['procedure'],
    excludes: removesNodes,
    draw: restores,
  },
  {
    name: 'power losses',
    ...AT_SITES,
    weight: (subject) => (showsLosses(subject) ? 3 : 1 / 2),
    draw: inTurn(
      (run) => outages(run, { duration: time(run, 'instant', 'recovery'), interval: time(run, 'recovery') }),
      trialsAtSites('pause', ['power-loss']),
    ),
  },
  {
    // These faults mask each other: a disk error excuses an exit, and a power loss may cause a documented loss that hides later losses.
    name: 'sites',
    ...AT_SITES,
    weight: 3,
    draw: trialsAtSites(
      'pause',
      ['power-loss'],
      ['kill'],
      ['eio', 'enospc', 'power-loss'],
      ['kill', 'stall', 'power-loss'],
    ),
  },
  // A later write to a lost page would repair it, so a whole retry must fit between two bursts.
  { name: 'disk errors', ...LOCAL, weight: 1, seconds: 42, operations: 400, burstPeriod: 4, draw: retries },
  {
    // The leader's syncs hang, while it still responds to requests that need no sync. Threads stall at their sites too.
    name: 'slow disks',
    ...AT_SITES,
    weight: 1,
    draw: (run) => [
      ...varied('disk', run, {
        kinds: ['slow'],
        targets: ['leader'],
        slow: isCluster(run.nodes) ? time(run, 'long', 'longest') : time(run, 'instant', 'long'),
        duration: time(run, 'pause', 'long'),
        interval: time(run, 'recovery'),
      }),
      ...trialsAtSites('long', ['stall', 'partition'])(run),
    ],
  },
  {
    name: 'corruption',
    group: 'other',
    weight: 2,
    seconds: 14,
    hits: ['corruption'],
    beyondModel: true,
    needsCluster: true,
    applies: (subject) => subject.test.system.checksummedFiles !== undefined && showsLosses(subject),
    // The intact majority must have every write, so no other fault may hold a node back.
    excludes: (other) => !['maintenance', 'restarts', 'clock skew', 'lost responses'].includes(other),
    // A server repairs corrupt data from its log, unless a graceful restart has replaced the log by a snapshot.
    favours: { restarts: 1, maintenance: 2 / 3 },
    draw: corruption,
  },
  { name: 'load', ...QUIET, weight: 3 },
  {
    name: NATIVE,
    ...QUIET,
    group: 'native',
    weight: 3,
    // Native runs choose their own sizes.
    applies: ({ test, hasGivenSizes }) => test.spec.workload === COMPARE && !hasGivenSizes,
  },
];

/** The group and the weight of a scenario for this system. A single server would otherwise give all the time for replication to a few. */
export function shareOf({ group, weight }: Scenario, subject: Subject): Share {
  const own = typeof weight === 'number' ? weight : weight(subject);
  const isAlone = group === 'replication' && !subject.sizes.some(isCluster);
  return isAlone ? { group: 'other', weight: own / 6 } : { group, weight: own };
}
