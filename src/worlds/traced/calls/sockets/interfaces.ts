import { AF_INET } from '../../descriptors/socket-address.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { broadcastOf, maskOf, type NetworkCard, networkCards } from '../../kernel/interfaces.ts';
import { type Outcome, PASS_THROUGH, type Thread } from '../../kernel/kernel.ts';

/** `struct ifreq`: a name, and then what is asked. */
const IFNAMSIZ = 16;
const REQUEST = 40;

const SIOCGIFCONF = 0x8912;

function number(value: number): Buffer {
  return Buffer.from(Int32Array.of(value).buffer);
}

/** `struct sockaddr`: of IPv4, or another kind. */
function address(bytes: Uint8Array, family = AF_INET): Buffer {
  const isInternet = family === AF_INET;
  return Buffer.concat([Buffer.of(family & 0xff, family >> 8, ...(isInternet ? [0, 0] : [])), bytes], 16);
}

/** Questions about one card, by the numbers of ioctl(2): SIOCGIFFLAGS and so on (netdevice(7)). */
const QUESTIONS: Readonly<Record<number, (card: NetworkCard) => Buffer>> = {
  35091: ({ flags }) => Buffer.from(Uint16Array.of(flags).buffer),
  35093: (card) => address(card.address),
  35097: (card) => address(broadcastOf(card)),
  35099: (card) => address(maskOf(card)),
  35105: ({ mtu }) => number(mtu),
  35111: (card) => address(card.hardwareAddress, card.kind),
  35123: ({ index }) => number(index),
};

/** ioctl(2) of a socket about the network cards of its machine. */
export function askCards(thread: Thread): Outcome {
  const [question, at] = [thread.argument(1), thread.argument(2)];
  const cards = networkCards(thread.process.machine.network.address);
  if (question === SIOCGIFCONF) return listCards(thread, cards);
  const answer = QUESTIONS[question];
  if (answer === undefined) return PASS_THROUGH;
  const name = thread.text(at);
  const card = cards.find((one) => one.name === name);
  if (card === undefined) return ERRNO.ENODEV;
  thread.put(at + IFNAMSIZ, answer(card));
  return 0;
}

/** `struct ifconf`: how much room there is, and where. */
function listCards(thread: Thread, cards: readonly NetworkCard[]): number {
  const at = thread.argument(2);
  const list = thread.copy(at, 16);
  const into = Number(list.readBigUInt64LE(8));
  const all = Buffer.concat(
    cards.map((card) =>
      Buffer.concat([Buffer.from(card.name.padEnd(IFNAMSIZ, '\0')), address(card.address)], REQUEST),
    ),
  );
  const room = Math.floor(list.readInt32LE(0) / REQUEST) * REQUEST;
  const given = into === 0 ? all : all.subarray(0, room);
  if (into !== 0) thread.put(into, given);
  thread.put(at, number(given.length));
  return 0;
}
