import { fileURLToPath } from 'node:url';

const SERVER = fileURLToPath(new URL('./server.mjs', import.meta.url));

async function call({ address }, request) {
  return (await fetch(`http://${address}:8080/`, { method: 'POST', body: JSON.stringify(request) })).json();
}

const proceduresOf = (variant, operator) => ({
  move: {
    about: 'moves the data of a node to a new disk',
    changesVersion: variant === 'versioned',
    mayBeAbandoned: variant === 'abandoned',
    async run(node, { stop, save, erase, restore, start, step }) {
      await stop(node);
      if (variant === 'abandoned') {
        let attempts = 0;
        return step('ask twice', async () => ++attempts > 1);
      }
      if (variant.startsWith('operated')) await step('ask the peers', async () => operator.hasRecovered);
      await save(node);
      await erase(node);
      if (variant === 'mistyped') await step('mount', async () => node.disk.mount());
      await restore(node);
      await start(node, { mode: variant === 'operated' ? 'moved' : variant || 'moved' });
      await step('verify', async () => (await call(node, { f: 'mode' })) === 'moved');
    },
  },
  restore: {
    about: 'restores the cluster from the backup of one node',
    losesWrites: true,
    async prepare(node, { stop, save }) {
      await stop(node);
      await save(node);
    },
    async run(node, { nodes, stop, erase, restore, start }) {
      for (const other of nodes) await stop(other).then(() => erase(other));
      if (variant !== 'unrestored') await restore(node);
      for (const other of nodes) await start(other, { mode: (other === node && variant) || 'empty' });
    },
  },
});

export const system = {
  name: 'store',
  about: 'a replicated set',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { set: ['add', 'read'] },
  worlds: ['sim', 'virtual', 'linux'],
  parameters: { variant: { type: 'text', default: '', about: 'a change to the deployment' } },
  deploy: ({ parameters: { variant } }, operator = { hasRecovered: false }) => ({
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
    toleratesWipes: variant === 'roles' ? ['back'] : variant !== 'intolerant',
    caughtUp: async (_, { nodes }) =>
      variant === 'fragile' ? call(nodes[1], { f: 'isHealthy' }) : variant !== 'behind',
    assertions: [
      { increases: 'starts', pattern: /^start (?<value>\d+)/, acrossRestarts: true, optional: true },
    ],
    integrity: {
      mode: {
        about: 'looks for damage',
        check: async ([node]) => ((await call(node, { f: 'mode' })) === 'damaged' ? 'damaged' : null),
      },
    },
    procedures: proceduresOf(variant, operator),
    ...(variant.startsWith('operated') && {
      async recover(cluster) {
        operator.hasRecovered = variant === 'operated';
        await cluster.start('n1');
        if (variant === 'operated by n1' && !cluster.running('n1')) await cluster.stop('n2');
        else for (const { id } of cluster.nodes) await cluster.start(id);
      },
    }),
    upgrade: { permitsRollback: variant === 'rollback' },
    processes(node, nodes, { bootstrap, mode = bootstrap || variant === 'forgetful' ? 'empty' : 'copy' }) {
      const peers = nodes.filter(({ id }) => id !== node.id).map(({ address }) => address);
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
