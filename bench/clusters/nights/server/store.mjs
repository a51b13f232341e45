import { connect } from 'node:net';
import { fileURLToPath } from 'node:url';
import { CONNECTION_ERRORS, failedBy, SERVER_PARAMETERS } from 'momus/servers';

const PYTHON = '/usr/bin/python3';
const SERVER = fileURLToPath(new URL('./store.py', import.meta.url));
const STEPS = { read: 'r', write: 'w', cas: 'cas', add: 'append' };

export const system = {
  name: 'store',
  about: 'a transactional store on Raft',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: ['progress'] },
  serves: { register: ['read', 'write', 'cas'], set: ['add', 'read'], append: ['txn'] },
  worlds: ['virtual'],
  parameters: { settings: SERVER_PARAMETERS.settings },
  tunables: { sync: ['fsync', 'fdatasync'], batch: [10, 100], backlog: [64, 512] },
  deploy: ({ workload, parameters: { settings } }) => ({
    requires: [{ binary: PYTHON, package: 'python3' }],
    nodes: { default: 3, min: 3, max: 3 },
    startsWithin: 20e9,
    defaults: { rate: 8, timeLimit: 10e9 },
    processes(node, nodes) {
      const members = nodes.map(({ address }) => address);
      return [
        { name: 'store', command: [PYTHON, '-IS', SERVER, node.address, node.data, settings, ...members] },
      ];
    },
    ready: async (node) => (await leaderOf(node)) !== '',
    leads: async (node) => (await leaderOf(node)) === node.address,
    newClient: ({ nodes }) => client(nodes, workload),
  }),
};

/** Keeps a connection to each node, for one request at a time. */
function connections() {
  const sockets = new Map();
  return {
    /** Resolves to the words of the response. */
    request(address, line, signal) {
      if (!sockets.get(address)?.writable)
        sockets.set(
          address,
          connect(8080, address).on('error', () => {}),
        );
      const socket = sockets.get(address);
      const abort = () => socket.destroy(new Error('timeout'));
      signal?.addEventListener('abort', abort);
      return new Promise((resolve, reject) => {
        let text = '';
        socket.on('close', () => reject(socket.errored ?? new Error('closed')));
        socket.on('data', (data) => {
          text += data;
          if (text.endsWith('\n')) resolve(text.slice(0, -1).split(' '));
        });
        socket.write(`${line}\n`);
      }).finally(() => {
        socket.removeAllListeners('data').removeAllListeners('close');
        signal?.removeEventListener('abort', abort);
      });
    },
    close() {
      for (const socket of sockets.values()) socket.destroy();
    },
  };
}

async function leaderOf({ address }) {
  const { request, close } = connections();
  return (await request(address, 'status').finally(close))[1];
}

function client(nodes, workload) {
  const { request, close } = connections();
  let home;
  return {
    async open(id) {
      home = nodes.find((node) => node.id === id).address;
    },
    async invoke({ f, key = '', value, signal }) {
      const steps = f === 'txn' ? value : [[STEPS[f], key, value]];
      const line = steps.map((step) => step.flat().join(',')).join(' ');
      try {
        let [type, ...words] = await request(home, line, signal);
        if (type === 'moved') [type, ...words] = await request(words[0], line, signal);
        if (type === 'moved') return { type: 'fail', error: 'no-leader' };
        if (type !== 'ok') return { type: f === 'read' ? 'fail' : type, error: words[0] };
        const lists = words.map((word) => word.split(',').filter(Boolean).map(Number));
        if (f === 'txn')
          return { type, value: steps.map((step, i) => (step[0] === 'r' ? ['r', step[1], lists[i]] : step)) };
        if (f !== 'read') return { type };
        return { type, value: workload === 'set' ? lists[0] : (lists[0][0] ?? null) };
      } catch (error) {
        return failedBy(error, CONNECTION_ERRORS, { reads: f === 'read' });
      }
    },
    close: async () => close(),
  };
}
