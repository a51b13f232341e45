// Adds a forced recovery to the built-in etcd module: momus campaign ./etcd.mjs --workload register
import { registry } from 'momus';

const { etcd } = registry.systems;

async function member(action, { address }, body, signal) {
  const url = `http://${address}:2379/v3/cluster/member/${action}`;
  const response = await fetch(url, { method: 'POST', body: JSON.stringify(body), signal });
  const { members, message } = await response.json();
  if (!response.ok) throw new Error(message);
  return members;
}

async function add(via, peerUrl, isLearner, signal) {
  const members = await member('list', via, {}, signal);
  if (!members.some(({ peerURLs }) => peerURLs.includes(peerUrl)))
    await member('add', via, { peerURLs: [peerUrl], isLearner }, signal);
}

const forceNewCluster = {
  about: 'rebuilds the cluster from one member',
  losesWrites: true,
  // The recovery must also remove a learner that has not started yet.
  prepare: (node, { step }) =>
    step('add a learner', (signal) => add(node, `http://${node.address}:2390`, true, signal)),
  async run(node, { nodes, stop, start, erase, ready, step }) {
    for (const other of nodes) await stop(other);
    await start(node, { mode: 'force' });
    await ready(node);
    await step('be the only member', async (signal) => (await member('list', node, {}, signal)).length === 1);
    const members = [node.id];
    for (const other of nodes.filter(({ id }) => id !== node.id)) {
      await erase(other);
      await step(`add ${other.id}`, (signal) => add(node, `http://${other.address}:2380`, false, signal));
      members.push(other.id);
      await start(other, { mode: members.join('+') });
      await ready(other);
    }
  },
};

export const system = {
  ...etcd,
  name: 'etcd-recovery',
  worlds: ['virtual', 'linux'],
  deploy(options) {
    const deployment = etcd.deploy(options);
    return {
      ...deployment,
      procedures: { 'force-new-cluster': forceNewCluster },
      // The mode is `force`, or lists the members that a node joins.
      processes(node, nodes, start) {
        const isForced = start.mode === 'force';
        const members = nodes.filter(({ id }) => isForced || (start.mode?.split('+').includes(id) ?? true));
        const [server] = deployment.processes(node, members, start);
        return [isForced ? { ...server, command: [...server.command, '--force-new-cluster'] } : server];
      },
    };
  },
};
