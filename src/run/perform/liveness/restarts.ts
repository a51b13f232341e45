import { RESTART } from '../../../../histories/fault-events.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import { MILLISECOND, type Nanos } from '../../../core/world/nanos.ts';
import { groupOf } from '../../../core/world/topology.ts';
import type { RunState } from './run-state.ts';

/** A request or a probe that fails after at least this time has timed out. A faster failure is a response. */
export const PROBE_TIMEOUT: Nanos = 500 * MILLISECOND;

/** Restarts nodes that still fail after their disks have healed, as an operator would. */
export class Restarts {
  /** The nodes that were restarted. */
  readonly nodes = new Set<NodeId>();
  /** When the last restart ended; infinite during a restart. */
  endedAt: Nanos = Number.NEGATIVE_INFINITY;
  /** Whether the nodes with failed disks have been examined at least once. */
  hasExamined = false;
  private readonly state: RunState;
  private work: Promise<void> | undefined;

  constructor(state: RunState) {
    this.state = state;
  }

  /** Begins to restart the nodes that have had disk errors, and that are among `failing` or are not ready. */
  begin(failing: readonly NodeId[]): void {
    this.work ??= this.restartAll(failing).then(() => {
      this.work = undefined;
      this.hasExamined = true;
    });
  }

  /** Waits for the restarts in progress. */
  async finish(): Promise<void> {
    await this.work;
  }

  private async restartAll(failing: readonly NodeId[]): Promise<void> {
    const { world, failedDisks, liveServers, test } = this.state;
    // The caller may be a generator or the world itself.
    await this.state.sleep(0);
    const candidates = liveServers.filter((node) => failedDisks.has(node));
    // A node may fail because of any node of another group, as a router does because of a shard.
    const mayBeCause = (node: NodeId): boolean =>
      failing.some(
        (other) => other === node || groupOf(test.topology, other) !== groupOf(test.topology, node),
      );
    const needs = await Promise.all(candidates.map((node) => this.needsRestart(node, mayBeCause(node))));
    const nodes = candidates.filter((_, i) => needs[i]);
    if (nodes.length === 0) return;
    this.endedAt = Number.POSITIVE_INFINITY;
    for (const node of nodes) await this.restart(node);
    this.endedAt = world.now();
  }

  /** A disk error explains rejections, but not a hang, whose evidence a restart would erase. */
  private async needsRestart(node: NodeId, isFailing: boolean): Promise<boolean> {
    const { world, nodes } = this.state;
    if (world.health === undefined) return isFailing;
    const began = world.now();
    if ((await world.health.probe(node)) === null) return isFailing;
    return Math.min(world.now() - began, nodes.get(node)!.rejectedAfter ?? PROBE_TIMEOUT) < PROBE_TIMEOUT;
  }

  private async restart(node: NodeId): Promise<void> {
    const { world, failedDisks, report } = this.state;
    // The kernel may report a failed write to the next process too, so a node gets two restarts.
    if (this.nodes.has(node)) failedDisks.delete(node);
    this.nodes.add(node);
    report({ f: RESTART, node, value: 'it still failed after its disk had healed' });
    if (world.health !== undefined) return world.health.restart(node);
    await world.inject({ kind: 'process/kill', node });
    await world.inject({ kind: 'process/start', node });
  }
}
