import type { Verdict } from '../../../../checkers/checker.ts';
import { list } from '../../../../checkers/history/describe.ts';
import type { Generator } from '../../../core/generator/generator.ts';
import type { NodeGroup } from '../../../core/world/topology.ts';
import type { Monitor } from '../monitor.ts';
import { CheckClients } from './check-clients.ts';
import { playAside } from './continued-workload.ts';
import type { Liveness } from './liveness.ts';

/** A client that spreads its data evenly over ten shards misses one of them with a probability of 0.003%. */
const OPERATIONS = 100;

/**
 * Finds the shards that a workload without keys does not use: it pauses each shard, and continues the workload until an operation
 * fails. It must be the last check of a run.
 */
export function unusedShards(liveness: Liveness): Monitor {
  const { state, doubts } = liveness;
  const unused: string[] = [];

  async function isUsed({ nodes }: NodeGroup): Promise<boolean> {
    const clients = new CheckClients(liveness);
    const target = state.liveNodes.find((node) => !nodes.includes(node));
    if (target === undefined) return true;
    const hasFailed = (): boolean => clients.attempts.some(({ error }) => error !== undefined);
    const workload = state.continueWorkload();
    let sent = 0;
    const limited: Generator = {
      next: (context) => (sent >= OPERATIONS || hasFailed() ? 'done' : workload.next(context)),
      observe: workload.observe?.bind(workload),
    };
    for (const node of nodes) await state.world.inject({ kind: 'process/pause', node });
    await playAside(state, limited, async (op) => {
      sent++;
      return (await clients.send(op, target)).completion;
    });
    clients.disconnect();
    for (const node of nodes) await state.world.inject({ kind: 'process/resume', node });
    return hasFailed() || sent < OPERATIONS;
  }

  return {
    async afterFinale() {
      const hasKeys = [...state.baseline.services.values()].some(({ keys }) => keys.size > 0);
      const isHealthy = doubts.operations > 0 && !state.isStuck && !state.hasFailed && !doubts.isUndecided;
      if (hasKeys || !isHealthy || state.excuses.gone.size > 0) return;
      const groups = state.test.topology.filter(({ storesData }) => storesData);
      const shards = groups.filter((group) =>
        groups.some((other) => other !== group && other.role === group.role),
      );
      for (const shard of shards) if (!(await isUsed(shard))) unused.push(shard.name);
    },
    verdicts(): Verdict[] {
      if (unused.length === 0) return [];
      const reason = `the workload ${state.test.workload.name} never used ${list(unused)}: it kept working while that group was paused. Its operations have no key, so let the client spread the data over all groups, or use a workload with keys`;
      return [{ checker: 'shards', valid: 'unknown', reason, anomalies: [], counts: {}, vacuous: [] }];
    },
  };
}
