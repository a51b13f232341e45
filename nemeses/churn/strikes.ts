import type { CallFault } from '../../src/core/faults/aim.ts';
import type { FaultKind, NodeId } from '../../src/core/faults/fault.ts';
import { cutLinks } from '../../src/core/faults/grudge.ts';
import type { CutMode } from '../../src/core/faults/link.ts';
import { MINUTE } from '../../src/core/world/nanos.ts';
import type { SystemModel } from '../../src/core/world/system-model.ts';
import { minority, nodesIn } from '../../src/core/world/topology.ts';
import { type ClusterView, MAX_REQUESTS, type Repair, repairBy, type Steps } from '../shared/cluster-view.ts';
import { isolate, isolateGroup, oneWay, split } from '../shared/grudges.ts';

/** One way to depose a leader. */
export interface Strike {
  /** The parts of the system model that it needs, besides lost messages. */
  readonly needs?: Partial<SystemModel>;
  /** Its kinds of fault, besides cuts. */
  readonly uses?: readonly FaultKind[];
  /** Set if the previous leader must return and catch up before this strike, rather than just after it. */
  readonly needsAllNodes?: true;
  /** Set if the deposed leader may keep a wrong log, which clients see only once it leads again. */
  readonly leavesSuspect?: true;
  /** Injects the faults, and marks the nodes that cannot win the next election as struck. */
  inject(cluster: ClusterView, leader: NodeId): Steps<Repair>;
}

const CRASHES = { nodes: 'crash-recovery' } as const;
const DELAYS = { timing: 'partially-synchronous' } as const;
const MAX_CLOCK_STEP = MINUTE;

export const STRIKES: Readonly<Record<string, Strike>> = {
  // TCP retransmits dropped packets, so they arrive in a later term.
  isolate: {
    inject: (cluster, leader) =>
      isolateLeader(cluster, leader, cluster.random.chance(3 / 4) ? 'drop' : 'reset'),
  },
  'one-way': {
    *inject(cluster, leader) {
      const peers = cluster.peersOf(leader);
      const grudge = cluster.random.pick([oneWay([leader], peers), oneWay(peers, [leader])]);
      const heal = yield* cluster.cut(grudge, 'drop');
      yield* cluster.send(leader, 1, 'change');
      // A leader whose heartbeats still arrive may never be replaced.
      yield { wait: cluster.time(1 / 8, 1) };
      return repairBy(heal, yield* isolateLeader(cluster, leader, 'drop'));
    },
  },
  // The leader reaches only one follower, which still reaches all nodes.
  bridge: {
    needsAllNodes: true,
    *inject(cluster, leader) {
      const lost = cluster.followersOf(leader).slice(1);
      const heal = yield* cluster.cut(split([[leader], lost]));
      yield* cluster.commit(leader, 1);
      yield { wait: cluster.time(1 / 2, 2) };
      yield* cluster.commit(cluster.random.pick([leader, ...lost]), 1);
      yield* cluster.send(leader, 1, 'read');
      return repairBy(heal, yield* isolateLeader(cluster, leader));
    },
  },
  pause: {
    needs: DELAYS,
    uses: ['process/pause', 'process/resume'],
    *inject(cluster, node) {
      cluster.depose(node);
      yield* cluster.send(node, 1, 'change');
      yield { wait: cluster.random.int(cluster.roundTrip) };
      yield { kind: 'process/pause', node };
      const resume = { kind: 'process/resume', node } as const;
      if (cluster.random.chance(1 / 3)) return repairBy(resume);
      // The old leader acts for a moment before it learns of its successor.
      const heal = yield* cluster.cut(oneWay([node], cluster.peersOf(node)), 'drop');
      return repairBy(resume, () => cluster.send(node, 1, 'read'), { wait: cluster.roundTrip }, heal);
    },
  },
  // One sync outlasts the next election, while the leader's other threads keep running.
  hang: {
    needs: DELAYS,
    uses: ['disk/slow', 'disk/heal'],
    *inject(cluster, node) {
      yield { kind: 'disk/slow', node, fsync: cluster.time(2, 3) };
      yield* cluster.send(node, 1, 'change');
      yield { wait: cluster.roundTrip };
      yield { kind: 'disk/heal', node };
      if (cluster.delays.sync > 0) yield { kind: 'disk/slow', node, fsync: cluster.delays.sync };
      cluster.depose(node);
      return yield* cluster.cut(isolate(cluster.options.nodes, node));
    },
  },
  kill: {
    needs: CRASHES,
    uses: ['process/kill', 'process/start'],
    *inject(cluster, leader) {
      cluster.depose(leader);
      return yield* cluster.stop([leader], 'kill');
    },
  },
  // The followers lose whatever they have acknowledged too early, and the leader is not there to restore it.
  'power-loss': {
    needs: CRASHES,
    uses: ['disk/lose-unsynced', 'disk/slow', 'disk/heal', 'process/start'],
    *inject(cluster, leader) {
      const followers = cluster.followersOf(leader).filter((node) => cluster.options.mayFail.includes(node));
      for (const node of followers) yield { kind: 'disk/slow', node, fsync: cluster.roundTrip };
      yield* cluster.commit(leader, 1);
      const startFollowers = yield* cluster.stop(followers, 'power-loss');
      const startLeader = yield* cluster.stop([leader], 'power-loss');
      cluster.depose(leader);
      for (const node of followers) yield { kind: 'disk/heal', node };
      yield* startFollowers();
      return startLeader;
    },
  },
  vote: {
    needs: CRASHES,
    uses: ['process/kill', 'process/start'],
    needsAllNodes: true,
    leavesSuspect: true,
    inject: restartVoters,
  },
  hold: { needs: DELAYS, uses: ['network/shape', 'network/unshape'], inject: holdConnection },
  // The leader's last messages arrive only when its successor has committed other changes.
  late: {
    needs: DELAYS,
    uses: ['network/shape', 'network/unshape'],
    needsAllNodes: true,
    *inject(cluster, leader) {
      const release = yield* holdCalls(cluster, leader, cluster.followersOf(leader), 'late-request');
      return repairBy(yield* isolateLeader(cluster, leader), release);
    },
  },
  // The operation's first messages arrive, but not their responses. After a handover, the leader misses its successor's election.
  maintenance: {
    uses: ['maintenance/run'],
    needsAllNodes: true,
    *inject(cluster, node) {
      const { random, options, delays } = cluster;
      yield { wait: cluster.roundTrip };
      yield* cluster.send(node, 1, 'read');
      for (const operation of random.shuffle(options.operations ?? []).slice(0, 2))
        yield { kind: 'maintenance/run', node, operation };
      // A new connection takes one more round trip.
      yield { wait: Math.ceil(random.pick([1.75, 4]) * delays.link) || random.int(cluster.roundTrip) };
      cluster.depose(node);
      return yield* cluster.cut(isolate(options.nodes, node), 'drop');
    },
  },
  // A lease that is measured by the wall clock now outlasts the next election.
  clock: {
    needs: { ...DELAYS, clockError: MAX_CLOCK_STEP },
    uses: ['clock/step', 'clock/reset'],
    *inject(cluster, node) {
      const heal = yield* isolateLeader(cluster, node, 'reset');
      yield { kind: 'clock/step', node, by: -Math.min(MAX_CLOCK_STEP, cluster.time(4, 16)) };
      return repairBy({ kind: 'clock/reset', node }, heal);
    },
  },
};

/** Cuts off the leader, in a large cluster often with some followers, and gives it changes that it cannot commit. */
export function* isolateLeader(
  cluster: ClusterView,
  leader: NodeId,
  mode?: CutMode,
  changes?: number,
): Steps<Repair> {
  const { random, options } = cluster;
  const companions = random.chance(2 / 3) ? Math.max(0, minority(options.nodes.length) - 1) : 0;
  const group = [leader, ...cluster.followersOf(leader).slice(0, companions)];
  for (const node of group) cluster.depose(node);
  // Two nodes cannot elect a successor by themselves, so the leader must also lose the other groups.
  const isPair = options.group !== undefined && options.nodes.length === 2;
  const heal = yield* cluster.cut(
    isolateGroup(group, isPair ? nodesIn(options.topology!) : options.nodes),
    mode,
  );
  // Its log should sometimes be longer than that of its successor.
  yield* cluster.send(leader, changes ?? random.pick([1, 2, 5, MAX_REQUESTS]), 'change');
  return heal;
}

/**
 * Restarts the voters of a new leader before its first message arrives, and lets them meet the nodes that missed the election. A voter that
 * has forgotten its vote elects a second leader for the same term. All nodes restart first, so that they begin in one term.
 */
function* restartVoters(cluster: ClusterView, leader: NodeId): Steps<Repair> {
  const all = [leader, ...cluster.followersOf(leader)];
  const absent = all.slice(0, Math.max(1, minority(all.length)));
  const startAbsent = yield* cluster.stop(absent, 'kill');
  yield* (yield* cluster.stop(all.slice(absent.length), 'kill'))();
  const winner = yield* cluster.nextLeader();
  if (winner === undefined) return startAbsent;
  const startVoters = yield* cluster.stop(cluster.followersOf(winner), 'kill');
  const heal = yield* isolateLeader(cluster, winner, 'reset');
  yield* startAbsent();
  // With this head start, a node that missed the election tends to become the next candidate.
  yield { wait: cluster.time(1 / 8, 1 / 3) };
  yield* startVoters();
  return heal;
}

/** Holds one connection between the leader and a follower, and releases it when later messages of the same term have overtaken it. */
function* holdConnection(cluster: ClusterView, leader: NodeId): Steps<Repair> {
  const { random } = cluster;
  const [follower = cluster.peersOf(leader)[0]!] = cluster.followersOf(leader);
  const how = random.chance(3 / 4) ? 'late-request' : random.pick(['slow-request', 'slow-response'] as const);
  const release = yield* holdCalls(cluster, leader, [follower], how);
  if (yield* cluster.commit(leader, 2)) yield* cluster.commit(leader, 2);
  // Data on an intact connection cannot cross a cut.
  if (how !== 'late-request') yield* repairBy(release, { wait: cluster.roundTrip })();
  const heal = yield* isolateLeader(cluster, leader, 'reset');
  if (how === 'late-request') yield* release();
  return heal;
}

/** Sends the leader a change, and holds the calls that replicate it to these followers. */
function* holdCalls(
  cluster: ClusterView,
  leader: NodeId,
  followers: readonly NodeId[],
  only: CallFault,
): Steps<Repair> {
  const { random, options, roundTrip } = cluster;
  if (followers.length === 0) return repairBy();
  const links = cutLinks(split([[leader], followers]));
  const aim = options.hasEvents && ({ on: 'call', only, within: 2 * roundTrip, optional: true } as const);
  // Without a call to aim at, the whole links are delayed.
  const policy = { latency: { base: 2 * roundTrip, tail: 0 } };
  yield { wait: roundTrip };
  yield* cluster.send(leader, 1, 'change');
  // A server may use one connection for heartbeats and another for data.
  for (let i = aim ? followers.length + random.int(3) : 1; i > 0; i--)
    yield { kind: 'network/shape', links, policy, ...aim };
  return repairBy({ kind: 'network/unshape', links }, () => cluster.slowLinks(links));
}
