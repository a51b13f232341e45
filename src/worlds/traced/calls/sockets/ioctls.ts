import type { Socket } from '../../descriptors/socket.ts';
import { AF_INET } from '../../descriptors/socket-address.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { broadcastOf, maskOf, type NetworkInterface, networkInterfaces } from '../../kernel/interfaces.ts';
import { type Outcome, PASS_THROUGH, type Thread } from '../../kernel/kernel.ts';

/** A `struct ifreq` consists of the interface name and then the value. */
const IFNAMSIZ = 16;
const IFREQ_BYTES = 40;

const SIOCOUTQ = 0x5411;
const SIOCGIFNAME = 0x8910;
const SIOCGIFCONF = 0x8912;

function encodeInt(value: number): Buffer {
  return Buffer.from(Int32Array.of(value).buffer);
}

/** Encodes a `struct sockaddr`, by default for IPv4. */
function address(bytes: Uint8Array, family = AF_INET): Buffer {
  const isInternet = family === AF_INET;
  return Buffer.concat([Buffer.of(family & 0xff, family >> 8, ...(isInternet ? [0, 0] : [])), bytes], 16);
}

/** The ioctl(2) queries about one interface, by request number (netdevice(7)). */
const QUERIES: Readonly<Record<number, (device: NetworkInterface) => Buffer>> = {
  35091: ({ flags }) => Buffer.from(Uint16Array.of(flags).buffer), // SIOCGIFFLAGS
  35093: (device) => address(device.address), // SIOCGIFADDR
  35097: (device) => address(broadcastOf(device)), // SIOCGIFBRDADDR
  35099: (device) => address(maskOf(device)), // SIOCGIFNETMASK
  35105: ({ mtu }) => encodeInt(mtu), // SIOCGIFMTU
  35111: (device) => address(device.hardwareAddress, device.kind), // SIOCGIFHWADDR
  35123: ({ index }) => encodeInt(index), // SIOCGIFINDEX
};

/** Handles a socket ioctl(2) that queries the send queue or the machine's network interfaces. */
export function socketIoctl(thread: Thread, socket: Socket): Outcome {
  const [request, at] = [thread.int(1), thread.argument(2)];
  const { network } = thread.process.machine;
  const devices = networkInterfaces(network.address);
  if (request === SIOCGIFCONF) return listInterfaces(thread, devices);
  if (request === SIOCOUTQ) {
    thread.putInt(at, socket.unsent ?? 0);
    return 0;
  }
  if (request === SIOCGIFNAME) {
    const device = devices.find(({ index }) => index === thread.readInt(at + IFNAMSIZ));
    if (device === undefined) return ERRNO.ENODEV;
    thread.put(at, Buffer.from(device.name.padEnd(IFNAMSIZ, '\0')));
    return 0;
  }
  const query = QUERIES[request];
  if (query === undefined) return PASS_THROUGH;
  const name = thread.text(at);
  const device = devices.find((candidate) => candidate.name === name);
  if (device === undefined) return ERRNO.ENODEV;
  thread.put(at + IFNAMSIZ, query(device));
  return 0;
}

/** SIOCGIFCONF. Its `struct ifconf` holds the size and the address of the output buffer. */
function listInterfaces(thread: Thread, devices: readonly NetworkInterface[]): number {
  const at = thread.argument(2);
  const list = thread.copy(at, 16);
  const into = Number(list.readBigUInt64LE(8));
  const all = Buffer.concat(
    devices.map((device) =>
      Buffer.concat([Buffer.from(device.name.padEnd(IFNAMSIZ, '\0')), address(device.address)], IFREQ_BYTES),
    ),
  );
  const capacity = Math.floor(list.readInt32LE(0) / IFREQ_BYTES) * IFREQ_BYTES;
  const returned = into === 0 ? all : all.subarray(0, capacity);
  if (into !== 0) thread.put(into, returned);
  thread.put(at, encodeInt(returned.length));
  return 0;
}
