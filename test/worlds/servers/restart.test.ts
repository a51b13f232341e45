import { expect, test } from 'vitest';
import { SECOND } from '../../../src/core/world/nanos.ts';
import { type ClusterDeployment, ServerCluster } from '../../../src/worlds/servers/server-cluster.ts';

function clusterOf(deployment: Partial<ClusterDeployment> = {}) {
  const steps: string[] = [];
  const processes = {
    alive: true,
    paused: false,
    start() {
      steps.push('start');
      processes.alive = true;
    },
    async kill() {
      const wasAlive = processes.alive;
      if (wasAlive) steps.push('kill');
      processes.alive = false;
      return wasAlive;
    },
    async stop() {},
    run: async () => '',
    lastLines: () => [],
  };
  const location = { id: 'n1', number: 1, address: '127.0.0.1', data: '/data', home: '/home' };
  const cluster = new ServerCluster(
    [{ location, processes, exit: null, gone: false }],
    { processes: () => [], ready: async () => true, startsWithin: SECOND / 100, ...deployment },
    () => {},
  );
  return { cluster, steps };
}

test('a restart kills the node and starts it again', async () => {
  const { cluster, steps } = clusterOf();
  await cluster.restart('n1');
  expect(steps).toEqual(['kill', 'start']);
});

test("a restart uses the deployment's recover step", async () => {
  const { cluster, steps } = clusterOf({ recover: async () => void steps.push('recover') });
  await cluster.restart('n1');
  expect(steps).toEqual(['kill', 'recover']);
});

test('a restart resolves although the node does not become ready', async () => {
  await expect(clusterOf({ ready: async () => false }).cluster.restart('n1')).resolves.toBeUndefined();
});

test('a restart leaves a node alone that has left the cluster', async () => {
  const { cluster, steps } = clusterOf();
  cluster.departures.set('n1', 'left');
  await cluster.restart('n1');
  expect(steps).toEqual([]);
});
