// A program written for 0.10.0.
import { type Roles, registry, resolveSpec, runSpec } from 'momus';
import { declaresRoles, type ProcessDeployment, type StopRules, startRoles } from 'momus/servers';

const ROLES: Roles = {
  coordinator: { nodes: 1, dependency: true, maintenance: [] },
  shard: {
    nodes: { min: 3, max: 5 },
    groups: 2,
    tolerates: 'minority',
    leader: true,
    stores: true,
    members: true,
  },
  router: { nodes: 2, tolerates: 1, clients: true },
};

/** Only the type check uses it. */
export const DECLARATIONS: StopRules &
  Pick<ProcessDeployment, 'bootstrap' | 'toleratesWipes' | 'caughtUp' | 'upgrade' | 'procedures'> = {
  stopSignal: 'SIGINT',
  stopsWithin: 5e9,
  repeatsStopSignal: true,
  bootstrap: (cluster) => startRoles(cluster, cluster.nodes),
  toleratesWipes: ['shard'],
  caughtUp: async ({ role, group }, { nodes, signal }) =>
    !signal.aborted && nodes.some((other) => other.role === role && other.group === group),
  upgrade: { permitsRollback: true, leadersLast: true, needsCleanStop: true },
  procedures: {
    restore: {
      about: 'restores a backup',
      roles: ['shard'],
      needsPeers: true,
      losesWrites: true,
      changesVersion: true,
      async prepare(node, { stop, save }) {
        await stop(node);
        await save(node);
      },
      async run(node, { stop, erase, restore, start, ready, caughtUp, step }) {
        await stop(node);
        await erase(node);
        await restore(node);
        await start(node, { mode: 'learner', version: 'current' });
        await ready(node);
        await caughtUp(node);
        await step('promote', async (signal) => !signal.aborted);
      },
    },
  },
};

export const hasRoles = () => declaresRoles({ roles: ROLES });

/** Runs Raft under the membership changes `quorums`, and returns its validity. */
export async function ownSpec() {
  const nemeses = [{ name: 'membership', parameters: { kinds: 'quorums', interval: '500ms' } }];
  const spec = { system: 'raft', seed: 1, nemeses, timeLimit: 3e9, settle: 6e9, recovery: 0 };
  const { outcome } = await runSpec(resolveSpec(spec, registry));
  return outcome.valid;
}
