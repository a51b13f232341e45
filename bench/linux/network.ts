import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createConnection } from 'node:net';
import { addressOf, claimLease, type Lease, marksOf, namespaceOf } from '../../src/worlds/local/lease.ts';
import { loadLibc } from '../../src/worlds/local/libc.ts';
import { makeNamespaces } from '../../src/worlds/local/network/namespaces.ts';
import { Switch } from '../../src/worlds/local/network/switch.ts';
import { whyNoLinuxWorld } from '../../src/worlds/local/support.ts';
import { undo } from '../../src/worlds/local/undo.ts';
import type { Measure } from '../measuring.ts';

const ROUND_TRIPS = 3_000;
const SECONDS = 5;

/** Echoes on port 7, swallows on port 9. */
const SERVER = `
const net = require('net');
net.createServer((socket) => { socket.setNoDelay(); socket.on('error', () => {}); socket.pipe(socket); }).listen(7, '0.0.0.0');
net.createServer((socket) => { socket.on('error', () => {}); socket.resume(); }).listen(9, '0.0.0.0', () => console.log('up'));
`;

/** Sends to port 9 of its argument as fast as it can. */
const SENDER = `
const socket = require('net').connect(9, process.argv[1]);
const part = Buffer.alloc(65536);
const more = () => { while (socket.write(part)); };
socket.on('connect', more).on('drain', more).on('error', () => {});
`;

/** Measures the delay that the switch adds to a round trip and its throughput, between two nodes and from the controller's side. */
export async function benchLinuxNetwork(): Promise<Measure[]> {
  const unsupported = whyNoLinuxWorld();
  if (unsupported !== undefined) return [{ what: 'network', measured: `not measured: it ${unsupported}` }];
  const lease = await claimLease();
  const devices = await makeNamespaces(lease, 2, await loadLibc());
  const second = addressOf(lease, 2);
  const network = new Switch({
    lease,
    nodes: ['n1', 'n2'],
    devices: devices.all,
    seed: 1,
    faultyClients: false,
    capture: false,
    breaks: false,
  });
  const local = spawn(process.execPath, ['-e', SERVER], { stdio: ['ignore', 'pipe', 'inherit'] });
  const remote = inNode(lease, 2, SERVER);
  try {
    await Promise.all([local, remote].map((server) => once(server.stdout!, 'data')));
    const direct = await roundTrip('127.0.0.1');
    const switched = await roundTrip(second);
    const sender = inNode(lease, 1, SENDER, second);
    const before = network.counts.sent;
    const cpuBefore = process.cpuUsage();
    await new Promise((resolve) => setTimeout(resolve, SECONDS * 1_000));
    const cpu = process.cpuUsage(cpuBefore);
    const packets = network.counts.sent - before;
    sender.kill('SIGKILL');
    return [
      { what: 'TCP round trip on the loopback, median', measured: `${direct.toFixed(3)} ms` },
      { what: 'TCP round trip through the switch, median', measured: `${switched.toFixed(3)} ms` },
      {
        what: 'packets a second through the switch, one TCP stream',
        measured: Math.round(packets / SECONDS).toLocaleString('en'),
      },
      {
        what: 'CPU time of the switch for a packet',
        measured: `${((cpu.user + cpu.system) / packets).toFixed(1)} us`,
      },
    ];
  } finally {
    for (const server of [local, remote]) server.kill('SIGKILL');
    await network.stop();
    devices.close();
    undo(lease);
  }
}

function inNode(lease: Lease, number: number, code: string, ...args: readonly string[]): ChildProcess {
  const namespace = `--net=/run/netns/${namespaceOf(lease, number)}`;
  return spawn('nsenter', [namespace, process.execPath, '-e', code, ...args], {
    env: marksOf(lease),
    stdio: ['ignore', 'pipe', 'inherit'],
  });
}

/** The median of many, ms. */
async function roundTrip(address: string): Promise<number> {
  const socket = createConnection(7, address);
  await once(socket, 'connect');
  socket.setNoDelay();
  const times: number[] = [];
  for (let i = 0; i < ROUND_TRIPS; i++) {
    const sent = performance.now();
    socket.write('x');
    await once(socket, 'data');
    times.push(performance.now() - sent);
  }
  socket.destroy();
  return times.sort((a, b) => a - b)[ROUND_TRIPS / 2]!;
}
