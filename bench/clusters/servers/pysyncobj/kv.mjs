import { fileURLToPath } from 'node:url';
import { CONNECTION_ERRORS, failedBy, ownSettings, SERVER_PARAMETERS } from 'momus/servers';

const SERVER = fileURLToPath(new URL('./kv.py', import.meta.url));
const call = async (address, path, body = null) =>
  (await fetch(`http://${address}:8080/${path}`, { method: 'POST', body: JSON.stringify(body) })).json();

export const system = {
  name: 'pysyncobj',
  about: 'a key-value store on PySyncObj',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { register: ['read', 'write', 'cas'], set: ['add', 'read'] },
  worlds: ['virtual', 'linux'],
  parameters: SERVER_PARAMETERS,
  tunables: {
    logCompactionMinEntries: [20, 100],
    appendEntriesBatchSizeBytes: [200, 65536],
    connectionRetryTime: [0.5],
  },
  deploy: ({ parameters, workload }) => ({
    requires: [{ binary: '/usr/bin/python3', package: 'python3-pysyncobj' }],
    nodes: { default: 3, min: 3, max: 7 },
    startsWithin: 30e9,
    processes({ address, data }, nodes) {
      const settings = Object.fromEntries(
        ownSettings(parameters).map(([name, value]) => [name, Number(value)]),
      );
      const peers = nodes.map((node) => node.address).join();
      return [
        { name: 'kv', command: ['/usr/bin/python3', SERVER, address, peers, data, JSON.stringify(settings)] },
      ];
    },
    ready: async ({ address }) => (await call(address, 'status')).ready,
    leads: async ({ address }) => (await call(address, 'status')).leads,
    maintenance: {
      compact: {
        about: 'compacts the log',
        run: async ({ address }) => void (await call(address, 'compact')),
      },
    },
    newClient({ nodes }) {
      let address;
      return {
        async open(node) {
          ({ address } = nodes.find(({ id }) => id === node));
        },
        async invoke({ f, key, value }) {
          const reads = f === 'read';
          try {
            const command = [reads && workload === 'set' ? 'members' : f, key, value];
            const { error, value: result } = await call(address, 'op', command);
            if (error) return { type: reads || error === 'mismatch' ? 'fail' : 'info', error };
            return reads ? { type: 'ok', value: result } : { type: 'ok' };
          } catch (error) {
            return failedBy(error, CONNECTION_ERRORS, { reads });
          }
        },
        async close() {},
      };
    },
  }),
};
