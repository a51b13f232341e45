import type { NodeId } from '../../src/core/faults/fault.ts';
import type { Nanos } from '../../src/core/world/nanos.ts';
import { type ClusterView, MAX_REQUESTS, type Repair, type Steps } from '../shared/cluster-view.ts';
import { isolateGroup } from '../shared/grudges.ts';
import { lasting } from '../shared/pace.ts';
import type { Script } from '../shared/script.ts';
import { isolateLeader, STRIKES, type Strike } from './strikes.ts';

/** The parameters of the `churn` nemesis. */
export interface SeriesOptions {
  readonly kinds: readonly string[];
  readonly early: number;
  readonly slow: readonly string[];
  readonly duration: Nanos;
  readonly spread: number;
}

/** The nodes that the latest fault keeps away. The first is usually the previous leader. */
interface Absent extends Pick<Strike, 'leavesSuspect'> {
  readonly nodes: readonly NodeId[];
  readonly repair: Repair;
}

/** Isolates a leader with this many changes. A reset also destroys the messages that are on their way. */
function suddenCut(changes: number): Strike {
  return { inject: (cluster, leader) => isolateLeader(cluster, leader, 'reset', changes) };
}

/** Deposes a series of leaders. */
export class Series {
  private readonly cluster: ClusterView;
  private readonly values: SeriesOptions;
  private absent: Absent | undefined;
  /** A run has few leaders, so it cycles through the kinds instead of drawing each independently. */
  private remainingKinds: string[] = [];

  constructor(cluster: ClusterView, values: SeriesOptions) {
    this.cluster = cluster;
    this.values = values;
  }

  *play(): Script {
    const { cluster, values } = this;
    const speedUp = yield* cluster.slowDown({
      link: values.slow.includes('links') ? cluster.time(1 / 160, 1 / 40) : 0,
      sync: values.slow.includes('disks') ? cluster.time(1 / 1_600, 1 / 200) : 0,
    });
    const end = (yield { wait: 0 }) + lasting(cluster.random, values);
    do {
      // Early strikes need all nodes to be up to date, so they are cheapest while no node is absent.
      const isEarly = cluster.random.chance(this.absent === undefined ? values.early : values.early / 3);
      if (isEarly && !this.absent?.leavesSuspect) yield* this.deposeNewLeaders();
      else yield* this.deposeSettledLeader();
    } while ((yield { wait: 1 }) < end);
    yield* this.serve();
    yield* this.release();
    yield* speedUp();
  }

  /** Leaves two leaders with conflicting uncommitted entries, and isolates a third while it replicates such entries. */
  private *deposeNewLeaders(): Script {
    const { cluster } = this;
    const { random, roundTrip } = cluster;
    yield* this.serve();
    const first = yield* this.reunite();
    if (first === undefined) return;
    yield { wait: roundTrip };
    yield* this.strike(first, suddenCut(MAX_REQUESTS));
    const second = yield* cluster.nextLeader();
    if (second === undefined) return;
    yield* this.strike(second, suddenCut(random.between(1, 3)));
    const third = yield* cluster.nextLeader();
    if (third === undefined) return;
    yield { wait: random.between(2 * roundTrip, 4 * roundTrip) };
    yield* this.strike(third, { ...suddenCut(0), leavesSuspect: true });
  }

  /** Strikes a leader just after it has acknowledged a change. Usually only the smallest majority has that change. */
  private *deposeSettledLeader(): Script {
    const { cluster, absent } = this;
    const { random } = cluster;
    let leader = yield* this.serve();
    if (leader === undefined) return yield* this.release();
    const strike = absent?.leavesSuspect ? STRIKES.isolate! : this.nextStrike();
    if (absent?.leavesSuspect) leader = yield* this.prepareSuccessor(leader, absent.nodes[0]);
    else if (strike.needsAllNodes) leader = yield* this.reunite();
    else if (absent === undefined || random.chance(1 / 6)) {
      leader = yield* this.reunite();
      if (leader !== undefined && random.chance(2 / 3)) leader = yield* this.prepareSuccessor(leader);
    }
    if (leader === undefined) return yield* this.release();
    yield* this.strike(leader, cluster.options.mayFail.includes(leader) ? strike : STRIKES.isolate!);
  }

  private nextStrike(): Strike {
    if (this.remainingKinds.length === 0)
      this.remainingKinds = this.cluster.random.shuffle(this.values.kinds);
    return STRIKES[this.remainingKinds.pop()!]!;
  }

  /** Reads from the next leader at once, commits changes, and then reads from the previous leader. Returns the new leader. */
  private *serve(): Steps<NodeId | undefined> {
    const { cluster, absent } = this;
    const { random } = cluster;
    const leader = yield* cluster.nextLeader();
    if (leader === undefined) return undefined;
    yield* cluster.send(leader, 1, 'read');
    // Many changes make the leader compact its log, so that the absent nodes need a snapshot.
    const isLong = !absent?.leavesSuspect && random.chance(1 / 10);
    yield* cluster.commit(leader, isLong ? random.between(8, 24) : 1);
    if (absent?.nodes[0] !== undefined) yield* cluster.send(absent.nodes[0], 1, 'read');
    yield* cluster.send(leader, 1, 'read');
    if (random.chance(1 / 2)) yield* cluster.commit(leader);
    else yield { wait: cluster.roundTrip };
    return leader;
  }

  /** Commits a change on the smallest majority that includes `successor`, so that no other node can win the next election. */
  private *prepareSuccessor(leader: NodeId, successor?: NodeId): Steps<NodeId | undefined> {
    const { cluster } = this;
    yield* this.release();
    const nodes = cluster.spareBesides(leader, successor);
    for (const node of nodes) cluster.struck.add(node);
    this.absent = { nodes, repair: yield* cluster.cut(isolateGroup(nodes, cluster.options.nodes), 'reset') };
    return yield* this.cluster.workingLeader();
  }

  /** Lets the absent nodes catch up, so that the next strike meets a leader with connections to all nodes. */
  private *reunite(): Steps<NodeId | undefined> {
    const hasAbsent = this.absent !== undefined;
    yield* this.release();
    if (hasAbsent) yield { wait: this.cluster.time(1 / 2, 1) };
    return yield* this.cluster.workingLeader();
  }

  /** Deposes a leader, and lets the absent nodes return at the same moment. */
  private *strike(leader: NodeId, strike: Strike): Script {
    const { cluster } = this;
    const repair = yield* strike.inject(cluster, leader);
    yield* this.release();
    this.absent = { ...strike, nodes: [...cluster.struck], repair };
  }

  private *release(): Script {
    const { absent } = this;
    if (absent === undefined) return;
    this.absent = undefined;
    yield* absent.repair();
    for (const node of absent.nodes) this.cluster.struck.delete(node);
  }
}
