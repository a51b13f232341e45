// MooseFS 3, with a master and three chunk servers: momus campaign ./moosefs.mjs
import { connect } from 'node:net';
import { programClient, startRoles } from 'momus/servers';

const PYTHON = '/usr/bin/python3';
const PROGRAMS = { master: '/usr/sbin/mfsmaster', chunk: '/usr/sbin/mfschunkserver' };
const CLIENT_PORT = 9421;

/** The request CLTOMA_CSERV_LIST. A message begins with its type and its length. */
const LIST_SERVERS = Buffer.from('000001f400000000', 'hex');
const ENTRY_SIZE = 69;

const isMaster = ({ role }) => role === 'master';

/** These are the most durable settings. By default, neither server syncs. */
function files(node, nodes) {
  const common = `WORKING_USER = root
WORKING_GROUP = root
NICE_LEVEL = 0
DISABLE_OOM_KILLER = 0
DATA_PATH = ${node.data}`;
  const master = `${common}
EXPORTS_FILENAME = ${node.home}/exports.cfg
CHANGELOG_SAVE_MODE = 2
REPLICATIONS_DELAY_INIT = 5
# This loop repairs a chunk whose change of version was interrupted. By default it takes five minutes.
CHUNKS_LOOP_MIN_TIME = 60
`;
  const chunk = `${common}
HDD_CONF_FILENAME = ${node.home}/hdd.cfg
HDD_FSYNC_BEFORE_CLOSE = 1
MASTER_HOST = ${nodes.find(isMaster).address}
MASTER_RECONNECTION_DELAY = 1
`;
  return isMaster(node)
    ? { 'mfs.cfg': master, 'exports.cfg': '* / rw,alldirs,maproot=0:0\n' }
    : { 'mfs.cfg': chunk, 'hdd.cfg': `${node.data}/chunks\n` };
}

async function request({ address }, message) {
  const socket = connect(CLIENT_PORT, address);
  socket.setTimeout(5000, () => socket.destroy());
  socket.write(message);
  let data = Buffer.alloc(0);
  for await (const chunk of socket) {
    data = Buffer.concat([data, chunk]);
    // A message of type 0 is a heartbeat.
    while (data.length >= 8 && data.readUInt32BE(0) === 0) data = data.subarray(8);
    const end = data.length >= 8 ? 8 + data.readUInt32BE(4) : Infinity;
    if (data.length >= end) return data.subarray(8, end);
  }
  throw new Error('the master closed the connection');
}

/** The addresses of the chunk servers that are connected to the master, and have a working disk. */
async function chunkServersOf(master) {
  const list = await request(master, LIST_SERVERS);
  const addresses = [];
  for (let at = 0; at < list.length; at += ENTRY_SIZE) {
    const isConnected = (list[at] & 1) === 0;
    const totalSpace = list.readBigUInt64BE(at + 20);
    if (isConnected && totalSpace > 0) addresses.push(list.subarray(at + 4, at + 8).join('.'));
  }
  return addresses;
}

export const system = {
  name: 'moosefs',
  about: 'files with two copies of each chunk',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['regular'], liveness: ['progress'] },
  serves: { set: ['add', 'read'] },
  worlds: ['virtual'],
  deploy: () => ({
    roles: {
      master: { nodes: 1, clients: true },
      // While other chunk servers are unreachable, a write gets only one copy. So no permanent loss is safe.
      chunk: { nodes: 3, stores: true },
    },
    requires: [
      { binary: PROGRAMS.master, package: 'moosefs-master' },
      { binary: PROGRAMS.chunk, package: 'moosefs-chunkserver' },
      { binary: '/usr/share/doc/libmfsio1', package: 'libmfsio1' },
      { binary: PYTHON, package: 'python3' },
    ],
    // The recovery bound is twice this time. A chunk stays locked for 120 s after its writer has died.
    startsWithin: 120e9,
    defaults: { rate: 5, concurrency: 3, timeLimit: 15e9 },
    files,
    processes(node) {
      // With -a, the master replays its change log after a crash.
      const flags = ['-f', ...(isMaster(node) ? ['-a'] : []), '-c', `${node.home}/mfs.cfg`];
      return [{ name: node.role, command: [PROGRAMS[node.role], ...flags, 'start'] }];
    },
    async bootstrap(cluster) {
      const [master, ...chunks] = cluster.nodes;
      await cluster.run(master.id, ['sh', '-c', 'printf "MFSM NEW" > "$0"/metadata.mfs', master.data]);
      for (const { id, data } of chunks) await cluster.run(id, ['mkdir', `${data}/chunks`]);
      for (const { id } of cluster.nodes) await cluster.run(id, ['sync']);
      await startRoles(cluster);
    },
    async ready(node, { nodes }) {
      const registered = await chunkServersOf(nodes.find(isMaster));
      return isMaster(node) || registered.includes(node.address);
    },
    newClient: programClient(({ address }) => [PYTHON, 'moosefs-driver.py', address], { shared: true }),
  }),
};
