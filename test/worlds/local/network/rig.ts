import { type ChildProcess, spawn } from 'node:child_process';
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import type { Fault } from '../../../../src/core/faults/fault.ts';
import { addressOf, claimLease, marksOf, namespaceOf } from '../../../../src/worlds/local/lease.ts';
import { loadLibc } from '../../../../src/worlds/local/libc.ts';
import { makeNamespaces } from '../../../../src/worlds/local/network/namespaces.ts';
import { Switch } from '../../../../src/worlds/local/network/switch.ts';
import { undo } from '../../../../src/worlds/local/undo.ts';

/** In n2: echoes TCP, but answers "lost?" with the ports whose connections broke, and why; answers "hello" over UDP with a tick every 10 ms that says how many datagrams came so far, and counts and echoes the rest. */
const SERVER = `
const lost = [];
const tcp = require('net').createServer((socket) => {
  const port = socket.remotePort;
  socket.on('error', ({ code }) => lost.push(port + ' ' + code));
  socket.on('data', (data) => socket.write(String(data) === 'lost?' ? 'lost: ' + lost : data));
});
const udp = require('dgram').createSocket('udp4');
let count = 0;
udp.on('message', (message, { port, address }) => {
  if (String(message) === 'hello')
    return setInterval(() => udp.send('tick ' + count, port, address), 10);
  count++;
  udp.send(message, port, address);
});
udp.bind(7, '0.0.0.0', () => tcp.listen(7, '0.0.0.0', () => console.log('up')));
`;

/** Two nodes; the test itself stands beside n1 and talks to the server in n2. */
export interface Rig {
  readonly network: Switch;
  /** Of the server. */
  readonly address: string;
  readonly udp: Socket;
  inject(fault: Extract<Fault, { readonly kind: `network/${string}` }>): void;
  end(pcap: string): Promise<void>;
}

export async function makeRig(): Promise<Rig> {
  const lease = await claimLease();
  const devices = await makeNamespaces(lease, 2, await loadLibc());
  const address = addressOf(lease, 2);
  const network = new Switch({
    lease,
    nodes: ['n1', 'n2'],
    devices: devices.all,
    seed: 1,
    faultyClients: true,
    capture: true,
    breaks: true,
  });
  const command = [`--net=/run/netns/${namespaceOf(lease, 2)}`, process.execPath, '-e', SERVER];
  const server: ChildProcess = spawn('nsenter', command, {
    env: marksOf(lease),
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await once(server.stdout!, 'data');
  const udp = createSocket('udp4');
  await new Promise<void>((resolve) => udp.connect(7, address, resolve));
  return {
    network,
    address,
    udp,
    inject: (fault) => network.inject(fault),
    async end(pcap) {
      udp.close();
      server.kill('SIGKILL');
      await network.stop(pcap);
      devices.close();
      undo(lease);
    },
  };
}
