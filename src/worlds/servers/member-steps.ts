import { setTimeout as sleep } from 'node:timers/promises';
import { MEMBER_REFUSED, MEMBER_UNANSWERED } from '../../../histories/member-events.ts';
import { thrownBy } from '../../core/errors/thrown.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import type { MemberStep, NodeLocation } from '../../core/world/process-deployment.ts';
import type { Observation } from '../../core/world/world.ts';
import type { ServerCluster } from './server-cluster.ts';

/** Timeout for a member's response. It is longer than the servers' own wait for a majority. */
const RESPONSE_TIMEOUT_MS = 8_000;

/** Delay before a failed step is retried. */
export const RETRY_DELAY_MS = 250;

/** A cluster with any kind of processes. */
export type OperatedCluster = Pick<ServerCluster, keyof ServerCluster>;

export type Step = (node: NodeLocation, context: MemberStep) => Promise<true | string>;
export type StepOutcome = 'done' | 'refused' | 'unknown';

/** Sends the steps of membership changes to the members in turn, and reports their failures. */
export class MemberSteps {
  private readonly cluster: OperatedCluster;
  private readonly report: (observation: Observation) => void;
  /** For each node, the failures since its last successful step. */
  private readonly failures = new Map<
    NodeId,
    { count: number; latest: string; readonly reported: Set<string> }
  >();

  constructor(cluster: OperatedCluster, report: (observation: Observation) => void) {
    this.cluster = cluster;
    this.report = report;
  }

  /** How many steps for this node have failed in a row. */
  failuresOf(node: NodeId): number {
    return this.failures.get(node)?.count ?? 0;
  }

  /** Why the latest step for this node has failed, if it has. */
  latestFailureOf(node: NodeId): string | undefined {
    return this.failures.get(node)?.latest;
  }

  /** Makes one attempt through a member that `isEligible` accepts. After a failure, it waits until a retry is due. */
  async attempt(node: NodeId, step: Step, isEligible = (_via: NodeId) => true): Promise<StepOutcome> {
    const { cluster } = this;
    // A paused member would execute the request long after its retry.
    const others = cluster.members.filter(
      ({ id }) =>
        id !== node &&
        cluster.groupOf(node).includes(id) &&
        cluster.running(id) &&
        !cluster.node(id).processes.paused &&
        isEligible(id),
    );
    const via = others[this.failuresOf(node) % others.length];
    try {
      const signal = AbortSignal.timeout(RESPONSE_TIMEOUT_MS);
      const result =
        via === undefined
          ? 'no member can take the request'
          : await step(cluster.node(node).location, { via, cluster, signal });
      if (result === true) {
        this.failures.delete(node);
        return 'done';
      }
      // A step in JavaScript that forgets its result may have had an effect.
      if (result === undefined) throw new Error('the step must resolve to true or to a reason');
      await this.fail(MEMBER_REFUSED, node, result);
      return 'refused';
    } catch (error) {
      await this.fail(MEMBER_UNANSWERED, node, thrownBy(error).error);
      return 'unknown';
    }
  }

  private async fail(f: string, node: NodeId, value: string): Promise<void> {
    const failures = this.failures.get(node) ?? { count: 0, latest: value, reported: new Set() };
    this.failures.set(node, failures);
    failures.count++;
    // A step in JavaScript may refuse with `false`.
    failures.latest = String(value);
    if (!failures.reported.has(`${f} ${value}`)) this.report({ f, node, value });
    failures.reported.add(`${f} ${value}`);
    await sleep(RETRY_DELAY_MS);
  }
}
