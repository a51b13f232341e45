import net from 'node:net';
import { CONNECTION_ERRORS, failedBy } from 'momus/servers';

const HERE = import.meta.dirname;
const [SERVER, TOOL, APPCTL] = ['/usr/sbin/ovsdb-server', '/usr/bin/ovsdb-tool', '/usr/bin/ovs-appctl'];
const ERRORS = [
  ...['unknown database', 'database not available', 'not connected'].map((match) => ({
    match,
    name: match.replaceAll(' ', '-'),
    definite: true,
  })),
  { match: 'canceled', name: 'canceled', definite: false },
  { match: 'closed', name: 'closed', definite: false },
  ...CONNECTION_ERRORS,
];
const peer = ({ address }) => `tcp:${address}:6644`;
const file = ({ data }) => `${data}/kv.db`;

/** One JSON-RPC request on its own connection. */
function rpc({ address }, params, signal) {
  return new Promise((resolve, reject) => {
    let text = '',
      isConnected = false;
    const socket = net.connect({ host: address, port: 6640, signal }, () => {
      isConnected = true;
      socket.write(JSON.stringify({ id: 1, method: 'transact', params }));
    });
    socket.setTimeout(4000, () => socket.destroy(new Error('closed after a timeout')));
    socket.on('error', (error) => reject(isConnected ? error : new Error('not connected')));
    socket.on('close', () => reject(new Error('closed')));
    socket.on('data', (chunk) => {
      let reply;
      try {
        reply = JSON.parse((text += chunk));
      } catch {
        return;
      }
      const error = reply.error ?? reply.result?.find?.((one) => one?.error);
      if (error || !reply.result) reject(new Error(JSON.stringify(error ?? reply)));
      else resolve(reply.result);
      socket.destroy();
    });
  });
}
const mutate = (mutations, where = []) => ({ op: 'mutate', table: 'State', where, mutations });
const select = (column) => ({ op: 'select', table: 'State', where: [], columns: [column] });
// Only transactions that write are linearizable, so each one increments a counter.
const transact = (node, operation, signal) =>
  rpc(node, ['kv', ...(operation ? [operation] : []), mutate([['tick', '+=', 1]])], signal).then(
    ([result]) => result,
  );
const put = (key, value) => [
  ['registers', 'delete', ['set', [key]]],
  ['registers', 'insert', ['map', [[key, value]]]],
  ['keys', 'insert', ['set', [key]]],
];
const status = async (node) =>
  (
    await rpc(node, [
      '_Server',
      { op: 'select', table: 'Database', where: [['name', '==', 'kv']], columns: ['connected', 'leader'] },
    ])
  )[0].rows[0];
const appctl = (cluster, node, ...command) =>
  cluster.run(node.id, [APPCTL, '-T', '5', '-t', `${node.home}/ctl`, ...command]);

async function perform(node, workload, { f, key, value }) {
  if (f === 'add') await transact(node, mutate([['elements', 'insert', ['set', [value]]]]));
  else if (f === 'write') await transact(node, mutate(put(key, value)));
  else if (f === 'cas') {
    const where =
      value[0] === null
        ? ['keys', 'excludes', ['set', [key]]]
        : ['registers', 'includes', ['map', [[key, value[0]]]]];
    if ((await transact(node, mutate(put(key, value[1]), [where]))).count === 0)
      return { type: 'fail', error: 'mismatch' };
  } else if (workload === 'set') {
    const { elements } = (await transact(node, select('elements'))).rows[0];
    return { type: 'ok', value: Array.isArray(elements) ? elements[1] : [elements] };
  } else
    return {
      type: 'ok',
      value: new Map((await transact(node, select('registers'))).rows[0].registers[1]).get(key) ?? null,
    };
  return { type: 'ok' };
}

export const system = {
  name: 'ovsdb',
  about: "Open vSwitch's clustered database",
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: ['progress', 'majority-progress'] },
  serves: { register: ['read', 'write', 'cas'], set: ['add', 'read'] },
  worlds: ['virtual', 'linux'],
  parameters: {
    removal: {
      type: 'choice',
      of: ['leave', 'kick'],
      default: 'leave',
      about: 'whether a running server removes itself',
    },
    server: { type: 'text', default: SERVER, about: 'the program' },
  },
  variants: [{ removal: 'leave' }, { removal: 'kick' }],
  deploy: ({ workload, parameters }) => ({
    requires: [{ binary: SERVER, package: 'openvswitch-common' }],
    nodes: { default: 3, min: 1, max: 5 },
    startsWithin: 20e9,
    defaults: { rate: 20, timeLimit: 10e9, settle: 3e9 },
    processes: (node) => [
      {
        name: 'ovsdb',
        command: [
          parameters.server.replace(/^\./, HERE),
          '--no-chdir',
          '-vconsole:info',
          '-vsyslog:off',
          `--unixctl=${node.home}/ctl`,
          `--remote=ptcp:6640:${node.address}`,
          file(node),
        ],
      },
    ],
    async bootstrap(cluster) {
      const [first] = cluster.nodes;
      for (const node of cluster.nodes) {
        if (node === first) {
          const empty = `${node.home}/empty.db`;
          await cluster.run(node.id, [TOOL, 'create', empty, `${HERE}/ovs.schema`]);
          await cluster.run(node.id, [
            TOOL,
            'transact',
            empty,
            '["kv",{"op":"insert","table":"State","row":{}}]',
          ]);
          await cluster.run(node.id, [TOOL, 'create-cluster', file(node), empty, peer(node)]);
        } else await cluster.run(node.id, [TOOL, 'join-cluster', file(node), 'kv', peer(node), peer(first)]);
        await cluster.start(node.id);
        await cluster.ready(node.id);
      }
    },
    ready: async (node) => (await status(node)).connected,
    leads: async (node) => (await status(node)).leader,
    assertions: [
      { agree: 'leader of term', pattern: /term (?<key>\d+): elected leader/, optional: true },
      {
        agree: 'known leader',
        pattern: /server (?<value>\w+) is leader for term (?<key>\d+)/,
        optional: true,
      },
    ],
    maintenance: {
      compact: {
        about: 'writes a snapshot',
        run: (node, { cluster }) => appctl(cluster, node, 'ovsdb-server/compact'),
      },
    },
    members: {
      overlapping: true,
      minMembers: 1,
      async leave(node, { via, cluster, signal }) {
        const isListed = async () =>
          (await appctl(cluster, via, 'cluster/status', 'kv')).includes(` at ${peer(node)})`);
        if (await isListed()) {
          // ovsdb(7): a running server leaves, and a server that is down is kicked.
          const isAsked =
            parameters.removal === 'leave' &&
            (await appctl(cluster, node, 'cluster/leave', 'kv').then(
              () => true,
              (error) => /already/.test(error.message),
            ));
          if (!isAsked) await appctl(cluster, via, 'cluster/kick', 'kv', peer(node));
          await new Promise((resolve) => setTimeout(resolve, 100));
          if (await isListed()) throw new Error('still a member');
        }
        await transact(via, null, signal); // Commits the removal.
        if (await isListed()) throw new Error('still a member');
        return true;
      },
      async join(node, { cluster }) {
        await cluster.run(node.id, ['find', node.data, '-mindepth', '1', '-delete']);
        await cluster.run(node.id, [
          TOOL,
          'join-cluster',
          file(node),
          'kv',
          peer(node),
          ...cluster.nodes.filter(({ id }) => id !== node.id).map(peer),
        ]);
        return true;
      },
    },
    newClient({ nodes }) {
      let node;
      return {
        async open(id) {
          node = nodes.find((candidate) => candidate.id === id);
        },
        invoke: (operation) =>
          perform(node, workload, operation).catch((error) =>
            failedBy(error, ERRORS, { reads: operation.f === 'read' }),
          ),
        async close() {},
      };
    },
  }),
};
