import type { MemberOperator } from '../../core/world/process-deployment.ts';
import { HOOK_ERROR } from '../../core/world/program-lines.ts';
import type { Observation } from '../../core/world/world.ts';
import type { Maintainer } from './maintainer.ts';
import type { ServerCluster } from './server-cluster.ts';

interface Recovery {
  readonly cluster: ServerCluster;
  readonly maintainer: Maintainer;
  readonly operator: MemberOperator | undefined;
  report(observation: Observation): void;
}

/** The last step of healing: finishes the maintenance, restarts the dead nodes, and reports the nodes that do not become ready. */
export async function recoverCluster({ cluster, maintainer, operator, report }: Recovery): Promise<void> {
  cluster.reportStart = (node) => report({ f: 'process/restart', node, value: null });
  try {
    if (maintainer.isBusy) await maintainer.finish();
    for (const [node, reason] of await cluster.recover(operator))
      report({ f: 'process/not-ready', node: node === '' ? undefined : node, value: reason });
    await maintainer.upgrader.finish();
  } finally {
    cluster.reportStart = undefined;
    if (cluster.hookError !== undefined) report({ f: HOOK_ERROR, value: cluster.hookError });
  }
}
