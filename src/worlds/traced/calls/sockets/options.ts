import { MILLISECOND, SECOND } from '../../../../core/world/nanos.ts';
import { DatagramDescription } from '../../descriptors/datagrams.ts';
import type { Socket } from '../../descriptors/socket.ts';
import { AF_UNIX } from '../../descriptors/socket-address.ts';
import { StreamDescription } from '../../descriptors/stream.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { PASS_THROUGH, type Thread } from '../../kernel/kernel.ts';
import { durationOf } from '../../kernel/time/clock.ts';
import { keyOf, SOCKET_OPTIONS, SOL_IP } from '../allow-lists/sockets.ts';
import type { HandlerTable } from '../handler.ts';
import {
  encodeInts,
  encodeUcred,
  isTimestampOption,
  setAncillaryOption,
  setHeaderField,
} from './ancillary-data.ts';
import { INTERFACE_OPTIONS, IP_MULTICAST_IF, setInterfaceOption } from './multicast.ts';
import { isStream, socketHandler } from './socket-handler.ts';

/** The keys of the options, by name. */
const OPTION = { ...SOCKET_OPTIONS.values.supported, ...SOCKET_OPTIONS.values.harmless };

/** The default of SO_SNDBUF and SO_RCVBUF is also the largest size that a program may request (`net.core.wmem_max`), which Linux doubles. */
const DEFAULT_BUFFER = 212_992;
const MIN_BUFFER = 4_608;
const TCP_BUFFER = 262_144;

/** Like Linux, Momus limits SO_RCVLOWAT to what the buffers can hold. */
const MAX_LOW_WATER = 65_536;

/** The maximum segment size of a connection over Ethernet, with TCP timestamps. */
const MSS = 1_448;
const TCP_INFO_BYTES = 104;

/** No option that is allowed has a longer value. */
const MAX_VALUE_BYTES = 256;

/** The value of an integer option. Some options of level SOL_IP also take a single byte. */
const intOf = (value: Buffer): number => (value.length < 4 ? (value[0] ?? 0) : value.readInt32LE(0));

const bufferSizeFor = (requested: number): number =>
  Math.max(MIN_BUFFER, 2 * Math.min(requested >>> 0, DEFAULT_BUFFER));

const isTcp = (socket: Socket): socket is StreamDescription =>
  socket instanceof StreamDescription && socket.family !== AF_UNIX;

const isConnectedTcp = (socket: Socket): boolean => isTcp(socket) && socket.remote !== null;

/** Applies an option that the real kernel has validated. */
function applyOption(socket: Socket, level: number, option: number, value: Buffer): void {
  applyConnectionOption(socket, level, option, value);
  applyDeliveryOption(socket, keyOf(level, option), intOf(value));
}

/** Stores an option, and applies it if it concerns addresses, timeouts, closing or ancillary data. */
function applyConnectionOption(socket: Socket, level: number, option: number, value: Buffer): void {
  const number = intOf(value);
  const key = keyOf(level, option);
  socket.options ??= new Map();
  socket.options.set(key, { level, option, value });
  if (setAncillaryOption(socket, { level, option, isOn: number !== 0 })) return;
  if (socket instanceof DatagramDescription) setHeaderField(socket, { level, type: option, content: value });
  if (socket instanceof StreamDescription) applyStreamOption(socket, key, number);
  if (key === OPTION.SO_RCVTIMEO || key === OPTION.SO_RCVTIMEO_NEW)
    socket.readTimeout = durationOf(value, 1_000);
  if (key === OPTION.SO_SNDTIMEO || key === OPTION.SO_SNDTIMEO_NEW)
    socket.writeTimeout = durationOf(value, 1_000);
  if (key === OPTION.SO_REUSEPORT) socket.sharesPort = number !== 0;
  if (key === OPTION.SO_REUSEADDR) socket.reusesAddress = number !== 0;
  if (key === OPTION.SO_LINGER) socket.resetsOnClose = number !== 0 && value.readInt32LE(4) === 0;
  if (key === OPTION.IPV6_V6ONLY) socket.isV6Only = number !== 0;
}

function applyStreamOption(socket: StreamDescription, key: number, number: number): void {
  const { keeping } = socket;
  if (key === OPTION.TCP_USER_TIMEOUT) socket.setUserTimeout((number >>> 0) * MILLISECOND);
  if (key === OPTION.SO_KEEPALIVE) keeping.on = number !== 0;
  else if (key === OPTION.TCP_KEEPIDLE) keeping.idle = number * SECOND;
  else if (key === OPTION.TCP_KEEPINTVL) keeping.interval = number * SECOND;
  else if (key === OPTION.TCP_KEEPCNT) keeping.count = number;
  else return;
  socket.keepAlive(keeping.on ? { ...keeping } : null);
}

/** Applies an option if it concerns buffers, segmentation, broadcast or multicast. */
function applyDeliveryOption(socket: Socket, key: number, number: number): void {
  if (key === OPTION.SO_RCVLOWAT && isStream(socket))
    socket.lowWater = Math.min(number >>> 0 || 1, MAX_LOW_WATER);
  if (key === OPTION.SO_SNDBUF && socket instanceof StreamDescription)
    socket.setSendBuffer(bufferSizeFor(number));
  if (!(socket instanceof DatagramDescription)) return;
  if (key === OPTION.SO_BROADCAST) socket.broadcasts = number !== 0;
  if (key === OPTION.UDP_SEGMENT) socket.segmentSize = number;
  if (key === OPTION.IP_MULTICAST_LOOP) socket.multicast.loops = number !== 0;
  if (key === OPTION.IP_MULTICAST_TTL) socket.multicast.hops = number < 0 ? 1 : number;
}

/** Gives an accepted connection the options of its listener, as Linux does. A Unix socket inherits only SO_PASSCRED. */
export function inheritOptions(accepted: Socket, listener: Socket): void {
  for (const [key, { level, option, value }] of listener.options ?? []) {
    if (listener.family === AF_UNIX && key !== OPTION.SO_PASSCRED) continue;
    applyOption(accepted, level, option, value);
  }
  accepted.hasNewPlaceholder = true;
}

/** A `struct tcp_info` with the state and the segment sizes. The other fields are measurements, which would differ between runs. */
function tcpInfoOf(socket: StreamDescription): Buffer {
  const info = Buffer.alloc(TCP_INFO_BYTES).fill(socket.state, 0, 1);
  // tcpi_snd_mss, tcpi_rcv_mss and tcpi_advmss
  if (isConnectedTcp(socket)) for (const at of [16, 20, 84]) info.writeInt32LE(MSS, at);
  return info;
}

/** The value of an option that the real kernel cannot know, or that would depend on the real machine. Null for other options. */
function emulatedValue(socket: Socket, key: number): Uint8Array | null {
  const set = socket.options?.get(key)?.value;
  switch (key) {
    case OPTION.SO_SNDBUF:
    case OPTION.SO_RCVBUF:
      if (set === undefined) return encodeInts(isTcp(socket) ? TCP_BUFFER : DEFAULT_BUFFER);
      return encodeInts(bufferSizeFor(intOf(set)));
    case OPTION.SO_PEERCRED:
      return socket.family === AF_UNIX ? encodeUcred(socket.peer) : null;
    case OPTION.SO_ERROR:
      return encodeInts(-socket.takeError());
    case OPTION.SO_ACCEPTCONN:
      return encodeInts(Number(socket instanceof StreamDescription && socket.isListening));
    case OPTION.TCP_MAXSEG:
      return isConnectedTcp(socket) ? encodeInts(MSS) : null;
    case OPTION.TCP_INFO:
      return socket instanceof StreamDescription ? tcpInfoOf(socket) : null;
    case keyOf(SOL_IP, IP_MULTICAST_IF):
      return socket instanceof DatagramDescription ? socket.multicast.address : null;
    default:
      return null;
  }
}

/** The result of getsockopt(2), or null if the real kernel has it. A new placeholder lacks the options that were set before. */
function optionValue(socket: Socket, key: number): Uint8Array | null {
  const set = socket.options?.get(key)?.value ?? null;
  return emulatedValue(socket, key) ?? (socket.hasNewPlaceholder ? set : null);
}

/** Whether IP_FREEBIND is in effect. */
export function bindsFreely(socket: Socket): boolean {
  const option = socket.options?.get(OPTION.IP_FREEBIND!);
  return option !== undefined && intOf(option.value) !== 0;
}

/** Reads the value that setsockopt(2) passes. */
function readOption(thread: Thread): Buffer {
  return thread.copy(thread.argument(3), Math.min(thread.int(4), MAX_VALUE_BYTES));
}

/** The options that servers set on each TCP connection. Linux accepts every value from 1 to the listed maximum (tcp(7)). */
const MAX_TCP_VALUES: ReadonlyMap<number, number> = new Map([
  [OPTION.TCP_NODELAY!, 1],
  [OPTION.SO_KEEPALIVE!, 1],
  [OPTION.TCP_KEEPIDLE!, 32_767],
  [OPTION.TCP_KEEPINTVL!, 32_767],
  [OPTION.TCP_KEEPCNT!, 127],
]);

/** The value that setsockopt(2) passes, if the real kernel is certain to accept it. Otherwise null. */
function validTcpValue(thread: Thread, socket: Socket): Buffer | null {
  const max = MAX_TCP_VALUES.get(keyOf(thread.int(1), thread.int(2)));
  if (max === undefined || !isTcp(socket) || thread.int(4) !== 4) return null;
  const value = readOption(thread);
  return intOf(value) >= 1 && intOf(value) <= max ? value : null;
}

export const SOCKET_OPTION_CALLS: HandlerTable = {
  getsockopt: socketHandler((thread, socket) => {
    const key = keyOf(thread.int(1), thread.int(2));
    SOCKET_OPTIONS.check(thread, key, true);
    const value = optionValue(socket, key);
    return value === null ? PASS_THROUGH : writeOption(thread, value);
  }),
  setsockopt: socketHandler((thread, socket) => {
    const [level, option, length] = [thread.int(1), thread.int(2), thread.int(4)];
    SOCKET_OPTIONS.check(thread, keyOf(level, option));
    if (length < 0) return ERRNO.EINVAL;
    if (isTimestampOption(level, option) && !(socket instanceof DatagramDescription))
      return thread.process.unsupported.add(thread, 'SO_TIMESTAMP without UDP', ERRNO.ENOPROTOOPT, false);
    if (level === SOL_IP && INTERFACE_OPTIONS.includes(option))
      return socket instanceof DatagramDescription
        ? setInterfaceOption(thread, socket, option, readOption(thread))
        : ERRNO.EINVAL;
    const value = thread.resumesAtOnce ? validTcpValue(thread, socket) : null;
    if (value !== null) {
      applyOption(socket, level, option, value);
      return PASS_THROUGH;
    }
    const result = thread.native();
    if (result === 0) applyOption(socket, level, option, readOption(thread));
    return result;
  }),
};

/** Writes the result of `getsockopt`, truncated to the buffer, and its actual length. Perl passes a larger buffer than needed. */
function writeOption(thread: Thread, value: Uint8Array): number {
  const capacity = thread.readInt(thread.argument(4));
  if (capacity < 0) return ERRNO.EINVAL;
  thread.put(thread.argument(3), value.subarray(0, capacity));
  thread.putInt(thread.argument(4), Math.min(capacity, value.length));
  return 0;
}
