import net from 'node:net';
import { CONNECTION_ERRORS, failedBy, ownSettings, SERVER_PARAMETERS } from 'momus/servers';

const HERE = import.meta.dirname;
const ERRORS = [
  { match: 'not connected', name: 'not-connected', definite: true },
  { match: 'closed', name: 'closed', definite: false },
  { match: 'lost leadership', name: 'lost-leadership', definite: false },
  ...CONNECTION_ERRORS,
];

/** Sends a line, and resolves to the words of the reply. `no` and `moved` mean that it had no effect. */
function send(host, line, signal) {
  return new Promise((resolve, reject) => {
    let text = '',
      isConnected = false;
    const socket = net.connect({ host, port: 8080, signal }, () => {
      isConnected = true;
      socket.write(`${line}\n`);
    });
    socket.setTimeout(4000, () => socket.destroy(new Error('closed after a timeout')));
    socket.on('error', (error) => reject(isConnected ? error : new Error('not connected')));
    socket.on('close', () => reject(new Error('closed')));
    socket.on('data', (chunk) => {
      if (!(text += chunk).endsWith('\n')) return;
      if (text.startsWith('unknown')) reject(new Error(text.trim()));
      else resolve(text.trim().split(' '));
      socket.destroy();
    });
  });
}
async function atLeader({ address }, line, signal) {
  const reply = await send(address, line, signal);
  return reply[0] === 'moved' ? send(reply[1].split(':')[0], line, signal) : reply;
}
async function status({ address }) {
  const [, id, leads, leader, ...servers] = await send(address, 'status');
  const members = servers
    .map((one) => one.split('/'))
    .map(([id, address, votes]) => ({ id, address: address.split(':')[0], votes: votes === '1' }));
  return {
    id,
    leads: leads === '1',
    leader: leader === '-' ? null : { address: leader.split(':')[0] },
    members,
  };
}
const refusal = ([word, ...rest]) => word === 'ok' || rest.join(' ');
const numberOf = (key) => parseInt(key, 36);

export const system = {
  name: 'libraft',
  about: 'a key-value store on libraft',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: ['progress', 'majority-progress'] },
  serves: { register: ['read', 'write', 'cas'], set: ['add', 'read'] },
  worlds: ['virtual', 'linux'],
  parameters: { ...SERVER_PARAMETERS, server: { type: 'text', default: 'lr', about: 'the program' } },
  tunables: {
    'snapshot-threshold': [8, 64],
    'snapshot-trailing': [4, 32],
    'segment-size': [8192, 1048576],
    'pre-vote': [0, 1],
  },
  deploy: ({ workload, parameters }) => ({
    nodes: { default: 3, min: 1, max: 5 },
    startsWithin: 20e9,
    defaults: { rate: 20, timeLimit: 10e9, settle: 3e9 },
    processes: (node, nodes, { bootstrap }) => [
      {
        name: 'lr',
        command: [
          `${HERE}/${parameters.server}`,
          node.address,
          node.data,
          ...ownSettings(parameters).map((pair) => pair.join('=')),
          ...(bootstrap ? nodes.map(({ address }) => address) : []),
        ],
      },
    ],
    ready: async (node) => (await status(node)).leader !== null,
    leads: async (node) => (await status(node)).leads,
    assertions: [
      { agree: 'log entry', pattern: /^applied (?<key>\d+) (?<value>.+)/ },
      { agree: 'leader of term', pattern: /^became leader at term (?<key>\d+)/, optional: true },
    ],
    maintenance: {
      transfer: {
        about: 'transfers leadership',
        needsPeers: true,
        async run(node) {
          const reason = refusal(await atLeader(node, 'transfer'));
          if (reason !== true) throw new Error(reason);
        },
      },
    },
    members: {
      overlapping: true,
      minMembers: 1,
      async leave(node, { via, signal }) {
        const { leader } = await status(via);
        if (!leader) return 'no leader';
        const find = async () =>
          (await status(leader)).members.find(({ address }) => address === node.address);
        const member = await find();
        if (member) return refusal(await send(leader.address, `leave ${member.id}`, signal));
        // An earlier request has removed it. A read commits that removal.
        if ((await send(leader.address, 'r 0', signal))[0] !== 'ok' || (await find()))
          throw new Error('not committed');
        return true;
      },
      async join(node, { cluster }) {
        await cluster.run(node.id, ['find', node.data, '-mindepth', '1', '-delete']);
        return true;
      },
      async afterStart(node, { via, signal }) {
        const { id } = await status(node);
        const { leader } = await status(via);
        if (!leader) return 'no leader';
        const find = async () => (await status(leader)).members.find((member) => member.id === id);
        const ask = async (line) => refusal(await send(leader.address, line, signal));
        const added = (await find()) ? true : await ask(`join ${id} ${node.address}:9000`);
        if (added !== true) return added;
        return (await find()).votes ? ask('r 0') : ask(`promote ${id}`);
      },
    },
    newClient({ nodes }) {
      let node;
      return {
        async open(id) {
          node = nodes.find((candidate) => candidate.id === id);
        },
        async invoke({ f, key, value }) {
          const line =
            workload === 'set'
              ? f === 'add'
                ? `a -1 ${value}`
                : 's -1'
              : [f[0], numberOf(key), ...(f === 'read' ? [] : [value].flat().map((one) => one ?? -1))].join(
                  ' ',
                );
          try {
            const [word, ...rest] = await atLeader(node, line);
            if (word !== 'ok') return { type: 'fail', error: word === 'moved' ? 'moved' : rest.join('-') };
            if (f !== 'read') return { type: 'ok' };
            return {
              type: 'ok',
              value: workload === 'set' ? rest.map(Number) : rest[0] === '-1' ? null : Number(rest[0]),
            };
          } catch (error) {
            return failedBy(error, ERRORS, { reads: f === 'read' });
          }
        },
        async close() {},
      };
    },
  }),
};
