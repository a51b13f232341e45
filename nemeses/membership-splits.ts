import { MEMBER_JOINED, MEMBER_LEFT } from '../histories/member-events.ts';
import type { Op } from '../histories/op.ts';
import type { Fault, NodeId } from '../src/core/faults/fault.ts';
import { minority } from '../src/core/world/topology.ts';
import type { NemesisOptions } from './nemesis.ts';
import { ClusterView } from './shared/cluster-view.ts';
import { isolateGroup } from './shared/grudges.ts';
import type { Script } from './shared/script.ts';

/** How long to wait for a membership change, and for an election during a partition, in failover times. */
const CHANGE_TIMEOUT = 4;
const ELECTION_TIMEOUT = 2.5;

/**
 * Tests that the quorums before and after a membership change intersect (Ongaro and Ousterhout 2014, Figure 10). It partitions
 * the cluster just after the change, and has clients write and read on both sides.
 */
export class Splits {
  private readonly cluster: ClusterView;
  private readonly removed = new Set<NodeId>();

  constructor(options: NemesisOptions) {
    this.cluster = new ClusterView(options);
  }

  observe({ f, node }: Op): void {
    if (f === MEMBER_LEFT) this.removed.add(node!);
    if (f === MEMBER_JOINED) this.removed.delete(node!);
  }

  /** Waits for these removals. Sometimes it then leaves the leader with only the removed nodes, which it must no longer count. */
  *afterRemoving(nodes: readonly NodeId[]): Script {
    const { cluster } = this;
    yield* this.untilRemoved(nodes);
    const member = this.leaderAmong(cluster.options.nodes.filter((node) => !nodes.includes(node)));
    if (cluster.random.chance(1 / 4)) yield* this.split([member, ...nodes]);
    else yield* this.exercise([member, ...nodes]);
  }

  /** Waits for these joins, and then cuts off either a new node as it starts, or a minority of old members with their leader. */
  *afterAdding(nodes: readonly NodeId[]): Script {
    if (this.cluster.random.chance(1 / 3)) return yield* this.isolateNewMember(nodes);
    yield* this.untilJoined(nodes);
    yield* this.isolateOldMembers(nodes);
  }

  /** Waits until a leader has committed a change. */
  *untilLeader(): Script {
    const leader = yield* this.cluster.nextLeader();
    if (leader !== undefined) yield* this.cluster.commit(leader);
  }

  *untilRemoved(nodes: readonly NodeId[]): Script {
    yield* this.untilChanged(() => nodes.every((node) => this.removed.has(node)));
  }

  /** Also gives the nodes some time to catch up. */
  *untilJoined(nodes: readonly NodeId[]): Script {
    yield* this.untilChanged(() => nodes.every((node) => !this.removed.has(node)));
    yield { wait: this.cluster.time(1 / 4, 1) };
  }

  /** Cuts off the first of these nodes that joins, as it starts. */
  *isolateNewMember(nodes: readonly NodeId[]): Script {
    const hasJoined = (node: NodeId): boolean => !this.removed.has(node);
    yield* this.untilChanged(() => nodes.some(hasJoined));
    yield* this.split([nodes.find(hasJoined) ?? nodes[0]!]);
  }

  /** Cuts off a minority with the leader, and without these new members. */
  *isolateOldMembers(nodes: readonly NodeId[]): Script {
    const { random, options } = this.cluster;
    const old = options.nodes.filter((node) => !nodes.includes(node));
    const group = new Set([this.leaderAmong(old), ...random.shuffle(old)]);
    yield* this.split([...group].slice(0, minority(options.nodes.length)));
  }

  /** Cuts off a minority with the leader just before it gets a request, or while it replicates the change. */
  *interrupt(leader: NodeId, request: Fault): Script {
    const { cluster } = this;
    const { random, options } = cluster;
    const followers = random.int(Math.max(1, minority(options.nodes.length)));
    const group = [leader, ...cluster.followersOf(leader).slice(0, followers)];
    if (random.chance(1 / 3)) return yield* this.split(group, request);
    yield request;
    yield { wait: cluster.time(1 / 2_000, 1 / 20) };
    yield* this.split(group);
  }

  /** Has clients write and then read at these nodes and at all leaders. */
  *exercise(nodes: readonly NodeId[]): Script {
    const { cluster } = this;
    for (const wanted of ['change', 'read'] as const) {
      yield { wait: 4 * cluster.roundTrip };
      for (const node of new Set([...nodes, ...cluster.options.primaries()]))
        yield* cluster.send(node, 1, wanted);
    }
    yield { wait: 4 * cluster.roundTrip };
  }

  private untilChanged(condition: () => boolean): Script {
    return this.cluster.until(condition, CHANGE_TIMEOUT * this.cluster.failover);
  }

  private *split(group: readonly NodeId[], request?: Fault): Script {
    const { cluster } = this;
    const { nodes, primaries } = cluster.options;
    const others = nodes.filter((node) => !group.includes(node));
    if (others.length === 0) return;
    const leaders = primaries();
    const heal = yield* cluster.cut(isolateGroup(group, nodes));
    if (request !== undefined) yield request;
    yield* this.exercise([this.leaderAmong(group)]);
    yield* cluster.until(
      () => primaries().some((node) => !leaders.includes(node)),
      ELECTION_TIMEOUT * cluster.failover,
    );
    yield* this.exercise([this.leaderAmong(group), this.leaderAmong(others)]);
    yield* heal();
  }

  /** A leader among these nodes, or else any of them. */
  private leaderAmong(nodes: readonly NodeId[]): NodeId {
    const { options, random } = this.cluster;
    return options.primaries().find((node) => nodes.includes(node)) ?? random.pick(nodes);
  }
}
