import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { CONNECTION_ERRORS, failedBy } from 'momus/servers';

const PYTHON = '/usr/bin/python3';
const KV = [PYTHON, '-S', fileURLToPath(new URL('./kv.py', import.meta.url))];
const DEFINITE = ['not-leader', 'busy', 'mismatch'];

async function call({ address }, request, signal) {
  const socket = connect({ host: address, port: 8080, signal });
  socket.write(`${JSON.stringify(request)}\n`);
  let response = '';
  for await (const chunk of socket) response += chunk;
  return JSON.parse(response);
}

const status = (node, signal) => call(node, { f: 'status' }, signal);

function newClient(nodes, workload) {
  let node;
  return {
    async open(id) {
      node = nodes.find((candidate) => candidate.id === id);
    },
    async invoke({ f, key, value }) {
      const [request, reads] = [{ f, key: String(key), value }, f === 'read'];
      try {
        const first = await call(node, request);
        const { error, value: result } = first.leader
          ? await call({ address: first.leader }, request)
          : first;
        if (error) return { type: reads || DEFINITE.includes(error) ? 'fail' : 'info', error };
        return reads ? { type: 'ok', value: result ?? (workload === 'set' ? [] : null) } : { type: 'ok' };
      } catch (error) {
        return failedBy(error, CONNECTION_ERRORS, { reads });
      }
    },
    async close() {},
  };
}

async function compareReplicas(nodes) {
  for (let attempt = 0; attempt < 20; attempt++) {
    const [first, ...others] = await Promise.all(nodes.map((node) => call(node, { f: 'digest' })));
    if (others.every(({ index }) => index === first.index))
      return others.every(({ digest }) => digest === first.digest) ? null : 'the replicas differ';
    await sleep(200);
  }
  throw new Error('the replicas did not reach the same index');
}

function restoreCluster() {
  let input;
  return {
    about: 'restores the cluster from a backup',
    losesWrites: true,
    async prepare(node, { step }) {
      const { value } = await step('take a backup', (signal) => call(node, { f: 'backup' }, signal));
      input = JSON.stringify(value);
    },
    async run(node, { nodes, cluster, stop, erase, start, step }) {
      for (const member of nodes) await stop(member);
      for (const member of nodes) await erase(member);
      await step('load the backup', () => cluster.run(node.id, [...KV, 'restore', node.data], { input }));
      for (const member of nodes) await start(member, { mode: 'join' });
    },
  };
}

const restoreNode = {
  about: 'restores one node from a copy of its data directory',
  needsPeers: true,
  async prepare(node, { stop, save, start, ready }) {
    await stop(node);
    await save(node);
    await start(node);
    await ready(node);
  },
  async run(node, { cluster, stop, restore, start, caughtUp, step }) {
    await stop(node);
    await restore(node);
    await step('mark the copy as stale', () => cluster.run(node.id, [...KV, 'mark-stale', node.data]));
    await start(node);
    await caughtUp(node);
  },
};

export const system = {
  name: 'versioned',
  about: 'a key-value store on Raft, with upgrades and backups',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: ['progress', 'majority-progress'] },
  serves: { register: ['read', 'write', 'cas'], set: ['add', 'read'] },
  worlds: ['virtual', 'linux'],
  parameters: { entries: { type: 'integer', min: 1, default: 100, about: 'log entries between snapshots' } },
  tunables: { 'param.entries': [10, 30] },
  deploy: ({ workload, parameters }) => ({
    requires: [{ binary: PYTHON, package: 'python3' }],
    nodes: { default: 3, min: 3, max: 5 },
    startsWithin: 20e9,
    defaults: { rate: 20, timeLimit: 10e9, settle: 3e9 },
    processes({ address, data }, nodes, { bootstrap, mode = bootstrap ? 'bootstrap' : 'restart' }) {
      const members = nodes.map((node) => node.address);
      return [
        { name: 'kv', command: [...KV, 'serve', data, mode, `${parameters.entries}`, address, ...members] },
      ];
    },
    ready: async (node) => (await status(node)).leader !== null,
    leads: async (node) => (await status(node)).leader === node.address,
    newClient: ({ nodes }) => newClient(nodes, workload),
    assertions: [
      { agree: 'log entry', pattern: /^applied (?<key>\d+) (?<value>.+)/ },
      { agree: 'leader of term', pattern: /^became leader at term (?<key>\d+)/, optional: true },
    ],
    maintenance: {
      compact: { about: 'takes a snapshot', run: (node, { signal }) => call(node, { f: 'compact' }, signal) },
    },
    integrity: { replicas: { about: 'all replicas have the same contents', check: compareReplicas } },
    upgrade: { permitsRollback: true },
    toleratesWipes: true,
    caughtUp: async (node, { signal }) => (await status(node, signal)).status === 'voter',
    procedures: { 'restore-cluster': restoreCluster(), 'restore-node': restoreNode },
  }),
};
