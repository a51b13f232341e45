import { fileURLToPath } from 'node:url';
import { CONNECTION_ERRORS, failedBy, ownSettings, SERVER_PARAMETERS } from 'momus/servers';

const SERVER = fileURLToPath(new URL('./kv', import.meta.url));

async function call(address, request, signal) {
  const body = JSON.stringify(request);
  const response = await (await fetch(`http://${address}:8080/`, { method: 'POST', body, signal })).json();
  if (response.error) throw new Error(response.error);
  return response;
}

async function atLeader(address, request, signal) {
  const response = await call(address, request, signal);
  return response.leader ? call(response.leader, request, signal) : response;
}

const status = async ({ address }, signal) => (await call(address, { f: 'status' }, signal)).value;

const trigger =
  (f) =>
  ({ address }, { signal }) =>
    call(address, { f }, signal);

async function changeMembers(request, { via, signal }) {
  return (await atLeader(via.address, request, signal)).rejected ?? true;
}

const members = {
  leave: ({ address }, step) => changeMembers({ f: 'leave', key: address }, step),
  async join({ id, data }, { cluster }) {
    await cluster.run(id, ['find', data, '-mindepth', '1', '-delete']);
    return true;
  },
  async afterStart(node, step) {
    const { id } = await status(node, step.signal);
    return changeMembers({ f: 'join', key: node.address, value: id }, step);
  },
};

/** Compares the node with a linearizable read at the leader. The error's text identifies a bug in real/bugs.ts. */
async function caughtUp(node, { signal }) {
  const { value: leader } = await atLeader(node.address, { f: 'leader-status' }, signal);
  if (leader === undefined) return false;
  const { applied } = await status(node, signal);
  if (applied < leader.applied && leader.purged === leader.applied)
    throw new Error(`the node is at entry ${applied}, and the leader has purged its whole log`);
  return applied >= leader.applied;
}

export const system = {
  name: 'openraft',
  about: 'a key-value store on openraft',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: ['progress', 'majority-progress'] },
  serves: { register: ['read', 'write', 'cas'], set: ['add', 'read'] },
  worlds: ['virtual', 'linux'],
  parameters: SERVER_PARAMETERS,
  tunables: { 'snapshot-every': [5, 20, 100], 'keep-logs': [0, 5, 50], 'max-payload': [1, 4, 300] },
  deploy: ({ parameters, workload }) => ({
    nodes: { default: 3, min: 3, max: 7 },
    startsWithin: 20e9,
    processes: ({ address, data }, nodes, { bootstrap }) => [
      {
        name: 'kv',
        command: [
          SERVER,
          `self=${address}`,
          `data=${data}`,
          ...(bootstrap ? [`founders=${nodes.map((node) => node.address)}`] : []),
          ...ownSettings(parameters).map(([name, value]) => `${name}=${value}`),
        ],
      },
    ],
    ready: async (node) => (await status(node)).leader !== null,
    leads: async (node) => (await status(node)).leads,
    caughtUp,
    members,
    maintenance: {
      snapshot: { about: 'takes a snapshot', run: trigger('snapshot') },
      purge: { about: 'purges the log up to the snapshot', run: trigger('purge') },
      elect: { about: 'starts an election', needsPeers: true, run: trigger('elect') },
    },
    assertions: [
      { agree: 'log entry', pattern: /^applied (?<key>\d+) hash (?<value>\w+)/ },
      { forbid: 'log gap', pattern: /^log gap/ },
    ],
    newClient({ nodes }) {
      let address;
      return {
        async open(node) {
          ({ address } = nodes.find(({ id }) => id === node));
        },
        async invoke({ f, key, value, signal }) {
          const reads = f === 'read';
          try {
            const request = { f: reads && workload === 'set' ? 'elements' : f, key: String(key), value };
            const { rejected, value: result } = await atLeader(address, request, signal);
            if (rejected) return { type: 'fail', error: rejected };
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
