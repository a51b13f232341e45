import { fileURLToPath } from 'node:url';

const SERVER = fileURLToPath(new URL('./server.mjs', import.meta.url));

async function call({ address }, request) {
  return (await fetch(`http://${address}:8080/`, { method: 'POST', body: JSON.stringify(request) })).json();
}

export const system = {
  name: 'store',
  about: 'a replicated set',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { set: ['add', 'read'] },
  worlds: ['sim', 'virtual', 'linux'],
  parameters: { variant: { type: 'text', default: '', about: 'a change to the deployment' } },
  deploy: ({ parameters: { variant } }) => ({
    ...(variant === 'roles'
      ? {
          roles: {
            base: { nodes: 1, dependency: true },
            back: { nodes: 2 },
            front: { nodes: 1, clients: true },
          },
        }
      : { nodes: { default: 3, min: 1, max: 3 } }),
    startsWithin: 5e9,
    defaults: { rate: 3, concurrency: 3, timeLimit: 6e9, settle: 0 },
    permitsRollback: variant === 'rollback',
    processes(node, nodes, { bootstrap }) {
      const peers = nodes.filter(({ id }) => id !== node.id).map(({ address }) => address);
      const mode = bootstrap ? 'empty' : 'copy';
      return [{ name: 'store', command: ['node', SERVER, node.data, mode, node.address, ...peers] }];
    },
    ready: (node) => call(node, { f: 'mode' }).then(() => true),
    newClient({ nodes }) {
      let node;
      return {
        async open(id) {
          node = nodes.find((other) => other.id === id);
        },
        invoke: ({ f, value }) =>
          call(node, { f, value }).then(
            (result) => ({ type: 'ok', value: result }),
            () => ({ type: 'info', error: 'no-connection' }),
          ),
        async close() {},
      };
    },
  }),
};
