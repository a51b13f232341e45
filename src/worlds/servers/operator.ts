import { setTimeout as sleep } from 'node:timers/promises';
import { thrownBy } from '../../core/errors/thrown.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import type {
  MemberChanges,
  MemberOperator,
  MemberStep,
  NodeSite,
} from '../../core/world/process-deployment.ts';
import type { Observation } from '../../core/world/world.ts';
import type { ServerCluster } from './server-cluster.ts';

/** How long a member may take to answer, ms: longer than servers themselves wait for a majority. */
const ANSWER_WITHIN = 8_000;

/** When a step that did not succeed is taken again, ms. */
const AGAIN_AFTER = 250;

export interface OperatorOptions {
  readonly cluster: Pick<
    ServerCluster,
    'nodes' | 'members' | 'departures' | 'hasEnded' | 'node' | 'running' | 'start' | 'ready' | 'kill' | 'run'
  >;
  readonly changes: MemberChanges;
  report(observation: Observation): void;
}

/**
 * Has nodes leave the cluster and join it again while other faults go on. One change follows another: none begins before it is known what
 * has become of the last, and a node that joined is ready. A refused change is tried again until it succeeds or is no longer wanted.
 */
export class Operator implements MemberOperator {
  private readonly options: OperatorOptions;
  private readonly unwanted = new Set<NodeId>();
  private isAtWork = false;
  /** Failed steps that were reported since one last succeeded: each is reported once. */
  private readonly reported = new Set<string>();

  constructor(options: OperatorOptions) {
    this.options = options;
  }

  /** The answer says what will be done; that it is done is reported. */
  want(node: NodeId, isMember: boolean): string {
    const departure = this.options.cluster.departures.get(node);
    if (isMember) this.unwanted.delete(node);
    else this.unwanted.add(node);
    void this.work();
    if (isMember) return departure === undefined ? 'had not left' : 'joins';
    return departure === 'left' ? 'had left' : 'leaves';
  }

  wantAll(): void {
    this.unwanted.clear();
    void this.work();
  }

  private async work(): Promise<void> {
    if (this.isAtWork) return;
    this.isAtWork = true;
    const { cluster } = this.options;
    for (let turn = 0; !cluster.hasEnded; turn++) {
      const due = this.due();
      if (due.length === 0) break;
      const site = due[turn % due.length]!;
      const isDone = cluster.departures.has(site.id) ? await this.bringBack(site) : await this.takeOut(site);
      if (isDone) this.reported.clear();
      else await sleep(AGAIN_AFTER);
    }
    this.isAtWork = false;
  }

  /** Nobody leaves while others are to join: never are more nodes away than were to leave together. */
  private due(): readonly NodeSite[] {
    const { cluster } = this.options;
    const { nodes, departures } = cluster;
    const wanted = nodes.filter(({ id }) => !this.unwanted.has(id) && !cluster.node(id).gone);
    const joining = wanted.filter(({ id }) => departures.has(id));
    if (joining.length > 0) return joining;
    return nodes.filter(({ id }) => this.unwanted.has(id) && !departures.has(id));
  }

  /** Says whether the node is out. */
  private async takeOut(site: NodeSite): Promise<boolean> {
    const { cluster, changes, report } = this.options;
    cluster.departures.set(site.id, 'leaving');
    if (!(await this.take(site, (step) => changes.leave(site, step)))) {
      cluster.departures.delete(site.id);
      return false;
    }
    cluster.departures.set(site.id, 'left');
    await cluster.kill(site.id);
    report({ f: 'members/left', node: site.id, value: null });
    return true;
  }

  /** Says whether the node is a member again. */
  private async bringBack(site: NodeSite): Promise<boolean> {
    const { cluster, changes, report } = this.options;
    if (!(await this.take(site, (step) => changes.join(site, step)))) return false;
    cluster.departures.delete(site.id);
    report({ f: 'members/joined', node: site.id, value: null });
    // Only the end of the run can prevent it.
    await cluster.start(site.id).catch(() => {});
    await this.untilReady(site.id);
    return true;
  }

  /** Waits for a node; one that ends or is killed before it is ready is started again by others. */
  private async untilReady(node: NodeId): Promise<void> {
    const { cluster } = this.options;
    while (!cluster.hasEnded && !cluster.node(node).gone) {
      try {
        return await cluster.ready(node);
      } catch {
        await sleep(AGAIN_AFTER);
      }
    }
  }

  /** Takes a step until it is known what has become of it; false where the cluster refused it, or the run has ended. */
  private async take(site: NodeSite, step: (how: MemberStep) => Promise<true | string>): Promise<boolean> {
    const { cluster } = this.options;
    // What was not answered may still happen, whatever is refused after it.
    let isOpen = false;
    for (let attempt = 0; !cluster.hasEnded; attempt++) {
      const others = cluster.members.filter(({ id }) => id !== site.id && cluster.running(id));
      try {
        const via = others[attempt % others.length];
        const answer =
          via === undefined
            ? 'no other member runs'
            : await step({ via, cluster, signal: AbortSignal.timeout(ANSWER_WITHIN) });
        if (answer === true) return true;
        this.complain('members/refused', site, answer);
        if (!isOpen) return false;
      } catch (error) {
        this.complain('members/unanswered', site, thrownBy(error).error);
        isOpen = true;
      }
      await sleep(AGAIN_AFTER);
    }
    return false;
  }

  /** Reports trouble, but not the same again and again. */
  private complain(f: string, { id }: NodeSite, value: string): void {
    const trouble = `${f} ${id} ${value}`;
    if (this.reported.has(trouble) || this.options.cluster.hasEnded) return;
    this.reported.add(trouble);
    this.options.report({ f, node: id, value });
  }
}
