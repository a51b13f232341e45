import { setTimeout as sleep } from 'node:timers/promises';
import { thrownBy } from '../../core/errors/thrown.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import type { MemberOperator, MemberStep, NodeLocation } from '../../core/world/process-deployment.ts';
import type { Semantics } from '../../core/world/semantics.ts';
import { RESPONSE_TIMEOUT_MS, RETRY_DELAY_MS } from './member-steps.ts';
import { Operator, type OperatorOptions } from './operator.ts';

/** Creates the membership operator of a version of the semantics. */
export function operatorFor(semantics: Semantics, options: OperatorOptions): MemberOperator {
  return semantics.sequentialMembers ? new SequentialOperator(options) : new Operator(options);
}

/** Makes one change at a time, stops every removed node, and retries a rejected change through the same member. */
class SequentialOperator implements MemberOperator {
  private readonly options: OperatorOptions;
  private readonly nonMembers = new Set<NodeId>();
  private isWorking = false;
  /** The failures reported since the last successful step, so that each is reported once. */
  private readonly reported = new Set<string>();

  constructor(options: OperatorOptions) {
    this.options = options;
  }

  /** Requests a change, and returns what will happen. Its completion is reported separately. */
  want(node: NodeId, isMember: boolean): string {
    const departure = this.options.cluster.departures.get(node);
    if (isMember) this.nonMembers.delete(node);
    else this.nonMembers.add(node);
    void this.work();
    if (isMember) return departure === undefined ? 'had not left' : 'joins';
    return departure === 'left' ? 'had left' : 'leaves';
  }

  wantAll(): void {
    this.nonMembers.clear();
    void this.work();
  }

  private async work(): Promise<void> {
    if (this.isWorking) return;
    this.isWorking = true;
    const { cluster } = this.options;
    for (let turn = 0; !cluster.hasEnded; turn++) {
      const candidates = this.nextToChange();
      if (candidates.length === 0) break;
      const location = candidates[turn % candidates.length]!;
      const isDone = cluster.departures.has(location.id)
        ? await this.addMember(location)
        : await this.removeMember(location);
      if (isDone) this.reported.clear();
      else await sleep(RETRY_DELAY_MS);
    }
    this.isWorking = false;
  }

  /**
   * Returns the nodes to change next. Joins come before leaves, so the number of absent nodes never exceeds the number
   * that the nemesis removed at one time.
   */
  private nextToChange(): readonly NodeLocation[] {
    const { cluster } = this.options;
    const { nodes, departures } = cluster;
    const wanted = nodes.filter(({ id }) => !this.nonMembers.has(id) && !cluster.node(id).gone);
    const joining = wanted.filter(({ id }) => departures.has(id));
    if (joining.length > 0) return joining;
    return nodes.filter(({ id }) => this.nonMembers.has(id) && !departures.has(id));
  }

  /** Removes a node from the cluster. Returns whether it succeeded. */
  private async removeMember(location: NodeLocation): Promise<boolean> {
    const { cluster, changes, report } = this.options;
    cluster.departures.set(location.id, 'leaving');
    if (!(await this.attemptStep(location, (step) => changes.leave(location, step)))) {
      cluster.departures.delete(location.id);
      return false;
    }
    cluster.departures.set(location.id, 'left');
    await cluster.kill(location.id);
    report({ f: 'members/left', node: location.id, value: null });
    return true;
  }

  /** Adds a node back to the cluster. Returns whether it succeeded. */
  private async addMember(location: NodeLocation): Promise<boolean> {
    const { cluster, changes, report } = this.options;
    if (!(await this.attemptStep(location, (step) => changes.join(location, step)))) return false;
    cluster.departures.delete(location.id);
    report({ f: 'members/joined', node: location.id, value: null });
    // This fails only if the run has ended.
    await cluster.start(location.id).catch(() => {});
    await this.untilReady(location.id);
    return true;
  }

  /** Waits until a node is ready. If it exits or is killed first, the supervisor or a nemesis restarts it. */
  private async untilReady(node: NodeId): Promise<void> {
    const { cluster } = this.options;
    while (!cluster.hasEnded && !cluster.node(node).gone) {
      try {
        return await cluster.ready(node);
      } catch {
        await sleep(RETRY_DELAY_MS);
      }
    }
  }

  /** Retries a step until its outcome is known. Returns false if the cluster rejected it or the run has ended. */
  private async attemptStep(
    location: NodeLocation,
    step: (context: MemberStep) => Promise<true | string>,
  ): Promise<boolean> {
    const { cluster } = this.options;
    // An unanswered request may still take effect, even if a later one is rejected.
    let isIndeterminate = false;
    for (let attempt = 0; !cluster.hasEnded; attempt++) {
      const others = cluster.members.filter(({ id }) => id !== location.id && cluster.running(id));
      try {
        const via = others[attempt % others.length];
        const result =
          via === undefined
            ? 'no other member runs'
            : await step({ via, cluster, signal: AbortSignal.timeout(RESPONSE_TIMEOUT_MS) });
        if (result === true) return true;
        this.reportOnce('members/refused', location, result);
        if (!isIndeterminate) return false;
      } catch (error) {
        this.reportOnce('members/unanswered', location, thrownBy(error).error);
        isIndeterminate = true;
      }
      await sleep(RETRY_DELAY_MS);
    }
    return false;
  }

  /** Reports a failure, unless it was already reported. */
  private reportOnce(f: string, { id }: NodeLocation, value: string): void {
    const key = `${f} ${id} ${value}`;
    if (this.reported.has(key) || this.options.cluster.hasEnded) return;
    this.reported.add(key);
    this.options.report({ f, node: id, value });
  }
}
