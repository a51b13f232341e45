// Servers with an empty register. The parameter `mode` selects how they stop.
import { connect } from 'node:net';
import { CONNECTION_ERRORS, failedBy } from 'momus';

const SERVER = `const [mode, data, peer] = process.argv.slice(-3);
const [fs, net] = [require('node:fs'), require('node:net')];
const exit = () => process.exit(0);
const sockets = new Set();
const server = net.createServer((socket) => {
  sockets.add(socket);
  socket.on('error', () => {}).on('close', () => sockets.delete(socket)).on('data', () => socket.write('.'));
});
let signals = 0;
const stamp = data + '/stamp';
const isRestarted = fs.existsSync(stamp);
if (mode === 'hangs-once') fs.writeFileSync(stamp, '');
const handlers = {
  hangs: () => setInterval(() => server.close(), 1e3),
  'hangs-once': () => isRestarted && exit(),
  'breaks-restart': () => setTimeout(() => exit(fs.writeFileSync(stamp, '')), 800),
  'saved-deadline': () => {
    if (!isRestarted) fs.writeFileSync(stamp, String(Date.now() + 2e3));
    handlers['wall-clock'](Number(fs.readFileSync(stamp)));
  },
  slow: () => setTimeout(exit, 15e3),
  
  clients: () => server.close(exit),
  reconnecting: () => setInterval(() => sockets.size === 0 && exit(), 3333),
  peer: () => setInterval(() => net.connect(7000, peer, exit).on('error', () => {}), 1e3),
  cancels: () => ++signals > 1 && exit(),
  saves: () => fs.writeFile(data + '/saved', 'state', (error) => error || exit()),
  'wall-clock': (end = Date.now() + 2e3) => setInterval(() => Date.now() > end && exit(), 1e3),
};
process.on('SIGTERM', () => handlers[mode]?.());
if (mode === 'slow-start') {
  fs.appendFileSync(data + '/starts', '.');
  const starts = fs.statSync(data + '/starts').size;
  setTimeout(() => (starts === 2 ? process.exit(1) : server.listen(7000)), starts === 1 ? 0 : 2e3);
} else if (mode === 'breaks-restart' && isRestarted) setInterval(() => {}, 1e4);
else server.listen(7000);`;

const WRAPPER = `require('node:fs').writeFileSync('server.cjs', ${JSON.stringify(SERVER)});
require('node:child_process').spawn(process.execPath, ['server.cjs', ...process.argv.slice(-3)], { stdio: 'inherit' });`;

/** Connections outlive their clients, as in a pool. */
function ping(address, reconnects = false) {
  return new Promise((resolve, reject) => {
    const socket = connect(7000, address)
      .unref()
      .on('error', reject)
      .on('data', () => resolve(true));
    if (reconnects) socket.on('connect', () => socket.on('close', () => ping(address, true).catch(() => {})));
    socket.write('.');
  });
}

export const system = {
  name: 'stopping-server',
  about: 'servers that stop in different ways',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  worlds: ['sim', 'virtual', 'linux', 'running'],
  serves: { register: ['read'] },
  parameters: {
    mode: { type: 'text', default: 'hangs', about: 'the reaction to SIGTERM' },
    script: {
      type: 'text',
      default: '',
      about: 'a shell script that runs another server, with the data directory as $0',
    },
    bound: { type: 'text', default: '20', about: 'stopsWithin in seconds' },
  },
  deploy: ({ parameters: { mode, bound, script } }) => ({
    nodes: { default: 2, min: 2, max: 2 },
    startsWithin: 10e9,
    stopsWithin: bound * 1e9,
    stopSignal: mode === 'sigint' ? 'SIGINT' : 'SIGTERM',
    repeatsStopSignal: mode === 'cancels',
    processes: ({ data, number }, nodes) => [
      {
        name: 'server',
        command: script
          ? ['sh', '-c', script, data]
          : [
              'node',
              '-e',
              mode.startsWith('wrapped ') ? WRAPPER : SERVER,
              mode.split(' ').at(-1),
              data,
              nodes.at(-number).address,
            ],
      },
    ],
    ready: ({ address }) => ping(address, mode === 'reconnecting'),
    newClient({ nodes }) {
      let node;
      return {
        async open(id) {
          node = nodes.find((other) => other.id === id);
        },
        invoke: () =>
          ping(node.address).then(
            () => ({ type: 'ok', value: null }),
            (error) => failedBy(error, CONNECTION_ERRORS, { reads: true }),
          ),
        async close() {},
      };
    },
  }),
};
