import { AF_INET } from '../../descriptors/socket-address.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { broadcastOf, maskOf, type NetworkInterface, networkInterfaces } from '../../kernel/interfaces.ts';
import { type Outcome, PASS_THROUGH, type Thread } from '../../kernel/kernel.ts';

/** A `struct ifreq` consists of the interface name and then the value. */
const IFNAMSIZ = 16;
const IFREQ_BYTES = 40;

const SIOCGIFCONF = 0x8912;

function number(value: number): Buffer {
  return Buffer.from(Int32Array.of(value).buffer);
}

/** Encodes a `struct sockaddr`, by default for IPv4. */
function address(bytes: Uint8Array, family = AF_INET): Buffer {
  const isInternet = family === AF_INET;
  return Buffer.concat([Buffer.of(family & 0xff, family >> 8, ...(isInternet ? [0, 0] : [])), bytes], 16);
}

/** The ioctl(2) queries about one interface, by request number (netdevice(7)). */
const QUERIES: Readonly<Record<number, (card: NetworkInterface) => Buffer>> = {
  35091: ({ flags }) => Buffer.from(Uint16Array.of(flags).buffer), // SIOCGIFFLAGS
  35093: (card) => address(card.address), // SIOCGIFADDR
  35097: (card) => address(broadcastOf(card)), // SIOCGIFBRDADDR
  35099: (card) => address(maskOf(card)), // SIOCGIFNETMASK
  35105: ({ mtu }) => number(mtu), // SIOCGIFMTU
  35111: (card) => address(card.hardwareAddress, card.kind), // SIOCGIFHWADDR
  35123: ({ index }) => number(index), // SIOCGIFINDEX
};

/** Handles a socket ioctl(2) that queries the machine's network interfaces. */
export function interfaceIoctl(thread: Thread): Outcome {
  const [request, at] = [thread.argument(1), thread.argument(2)];
  const cards = networkInterfaces(thread.process.machine.network.address);
  if (request === SIOCGIFCONF) return listCards(thread, cards);
  const answer = QUERIES[request];
  if (answer === undefined) return PASS_THROUGH;
  const name = thread.text(at);
  const card = cards.find((candidate) => candidate.name === name);
  if (card === undefined) return ERRNO.ENODEV;
  thread.put(at + IFNAMSIZ, answer(card));
  return 0;
}

/** SIOCGIFCONF. Its `struct ifconf` holds the size and the address of the output buffer. */
function listCards(thread: Thread, cards: readonly NetworkInterface[]): number {
  const at = thread.argument(2);
  const list = thread.copy(at, 16);
  const into = Number(list.readBigUInt64LE(8));
  const all = Buffer.concat(
    cards.map((card) =>
      Buffer.concat([Buffer.from(card.name.padEnd(IFNAMSIZ, '\0')), address(card.address)], IFREQ_BYTES),
    ),
  );
  const room = Math.floor(list.readInt32LE(0) / IFREQ_BYTES) * IFREQ_BYTES;
  const given = into === 0 ? all : all.subarray(0, room);
  if (into !== 0) thread.put(into, given);
  thread.put(at, number(given.length));
  return 0;
}
