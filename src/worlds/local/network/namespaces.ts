import { closeSync, constants, openSync } from 'node:fs';
import { execa, execaSync } from 'execa';
import { scaledByLoad } from '../../../core/watchdog/deadline.ts';
import { addressOf, clientsAddress, deviceOf, type Lease, marksOf, namespaceOf } from '../lease.ts';
import type { Libc } from '../libc.ts';
import { admitOnlyRoot } from './owner-filter.ts';

const TUNSETIFF = 0x400454ca;
/** IFF_TUN | IFF_NO_PI: raw IP packets without a packet information header. */
const IFF_TUN_NO_PI = 0x1001;

const MTU = 1_500;

/** Timeout for creating the namespaces, which takes about a second on an idle machine. */
const SETUP_TIMEOUT_MS = 60_000;

/** Descriptors of the TUN devices: one per node, then the clients'. `close` destroys the devices. */
export interface Devices {
  readonly all: readonly number[];
  close(): void;
}

/**
 * Creates a network namespace with a TUN device for each node, and a device for the clients. No packets are forwarded
 * until the switch starts. `spare` is the number of extra devices for nodes added later.
 */
export async function makeNamespaces(lease: Lease, nodes: number, libc: Libc, spare = 0): Promise<Devices> {
  const numbers = Array.from({ length: nodes }, (_, i) => i + 1);
  const spareNumbers = Array.from({ length: spare }, (_, i) => nodes + i + 1);
  const opened = [...numbers, ...spareNumbers, 0].map((number) => openTun(deviceOf(lease, number), libc));
  const close = () => opened.forEach(closeSync);
  const clients = deviceOf(lease, 0);
  const script = [
    ...numbers.flatMap((number) => nodeScript(lease, number)),
    ...addressScript(clients, clientsAddress(lease)),
  ];
  try {
    // The clients' device stays in this process's network namespace, which other accounts may share.
    admitOnlyRoot(opened.at(-1)!, libc);
    // The mark lets a concurrent `undo` find and kill this script first.
    await execa('sh', ['-e'], {
      input: script.join('\n'),
      env: marksOf(lease),
      timeout: scaledByLoad(SETUP_TIMEOUT_MS),
    });
  } catch (error) {
    close();
    throw error;
  }
  return { all: opened, close };
}

/**
 * Creates the namespace of another node, using a spare device. Synchronous, because the calling code may enter it
 * immediately.
 */
export function makeNamespace(lease: Lease, number: number): void {
  execaSync('sh', ['-e'], {
    input: nodeScript(lease, number).join('\n'),
    env: marksOf(lease),
    timeout: scaledByLoad(SETUP_TIMEOUT_MS),
  });
}

function openTun(name: string, libc: Libc): number {
  const device = openSync('/dev/net/tun', constants.O_RDWR | constants.O_NONBLOCK);
  const request = new Uint8Array(40);
  request.set(new TextEncoder().encode(name));
  new DataView(request.buffer).setUint16(16, IFF_TUN_NO_PI, true);
  if (libc.ioctl(device, TUNSETIFF, request) === 0) return device;
  closeSync(device);
  throw new Error(`cannot create the network device ${name}: /dev/net/tun rejected the request`);
}

function nodeScript(lease: Lease, number: number): string[] {
  const namespace = namespaceOf(lease, number);
  const device = deviceOf(lease, number);
  return [
    `ip netns add ${namespace}`,
    `ip link set ${device} netns ${namespace}`,
    `nsenter --net=/run/netns/${namespace} sh -e <<'END'`,
    'ip link set lo up',
    ...addressScript(device, addressOf(lease, number)),
    ...TCP_SETTINGS,
    'END',
  ];
}

function addressScript(device: string, address: string): string[] {
  return [
    `test ! -d /proc/sys/net/ipv6 || echo 1 > /proc/sys/net/ipv6/conf/${device}/disable_ipv6`,
    `ip address add ${address}/24 dev ${device}`,
    `ip link set ${device} mtu ${MTU} up`,
  ];
}

/**
 * After a long partition, TCP's backoff can outlast a test's recovery period. Cap the retransmission timeout at one
 * second (Linux 6.15). Older kernels instead abandon the connection after about 13 s, so programs reconnect.
 */
const TCP_SETTINGS = [
  'cd /proc/sys/net/ipv4',
  'if test -e tcp_rto_max_ms; then echo 1000 > tcp_rto_max_ms; echo 255 > tcp_retries2; else echo 6 > tcp_retries2; fi',
];
