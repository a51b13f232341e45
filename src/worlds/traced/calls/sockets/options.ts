import { MILLISECOND, SECOND } from '../../../../core/world/nanos.ts';
import { DatagramDescription } from '../../descriptors/datagrams.ts';
import { AF_UNIX } from '../../descriptors/socket-address.ts';
import { StreamDescription } from '../../descriptors/stream.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { PASS_THROUGH, type Thread } from '../../kernel/kernel.ts';
import { durationOf } from '../../kernel/time/clock.ts';
import type { HandlerTable } from '../handler.ts';
import { encodeUcred, setAncillaryOption, setHeaderField } from './ancillary-data.ts';
import { socketHandler } from './socket-handler.ts';

/** SO_RCVTIMEO and SO_SNDTIMEO, by their old and new option numbers. Their value is a `struct timeval`. */
const TIMEOUT_OPTIONS: ReadonlyMap<number, 'readTimeout' | 'writeTimeout'> = new Map([
  [20, 'readTimeout'],
  [21, 'writeTimeout'],
  [66, 'readTimeout'],
  [67, 'writeTimeout'],
]);

/**
 * SO_SNDBUF and SO_RCVBUF. `DEFAULT_BUFFER` is also the largest size that a program may request (`net.core.wmem_max`), which Linux
 * doubles.
 */
const BUFFER_OPTIONS = [7, 8];
const MIN_BUFFER = 4_608;
const DEFAULT_BUFFER = 212_992;
const TCP_BUFFER = 262_144;

const TCP_INFO_BYTES = 104;

export const SOCKET_OPTION_CALLS: HandlerTable = {
  getsockopt: socketHandler((thread, socket) => {
    const SOL_SOCKET = 1;
    const SO_ERROR = 4;
    const SO_PEERCRED = 17;
    const SO_ACCEPTCONN = 30;
    const [SOL_TCP, TCP_INFO] = [6, 11];
    const option = thread.int(2);
    if (thread.int(1) === SOL_TCP && option === TCP_INFO && socket instanceof StreamDescription) {
      // Report only the state. The other fields are measurements, which would differ between runs.
      return writeOption(thread, Buffer.alloc(TCP_INFO_BYTES).fill(socket.state, 0, 1));
    }
    if (thread.int(1) !== SOL_SOCKET) return PASS_THROUGH;
    if (option === SO_PEERCRED && socket.family === AF_UNIX)
      return writeOption(thread, encodeUcred(socket.peer));
    if (BUFFER_OPTIONS.includes(option)) {
      // Do not ask the real kernel, whose result depends on the real machine's settings.
      const defaultSize =
        socket instanceof StreamDescription && socket.family !== AF_UNIX ? TCP_BUFFER : DEFAULT_BUFFER;
      return writeOption(thread, bytesOfInt(socket.buffers?.get(option) ?? defaultSize));
    }
    if (option === SO_ERROR) return writeOption(thread, bytesOfInt(-socket.takeError()));
    if (option !== SO_ACCEPTCONN) return PASS_THROUGH;
    return writeOption(thread, bytesOfInt(Number(socket instanceof StreamDescription && socket.isListening)));
  }),
  setsockopt: socketHandler((thread, socket) => {
    const result = thread.native();
    if (result !== 0) return result;
    const [level, option] = [thread.int(1), thread.int(2)];
    const isOn = () => thread.readInt(thread.argument(3)) !== 0;
    const [SOL_SOCKET, SO_REUSEADDR, SO_LINGER, SO_REUSEPORT] = [1, 2, 13, 15];
    const [SOL_TCP, TCP_USER_TIMEOUT] = [6, 18];
    const [SOL_IPV6, IPV6_V6ONLY] = [41, 26];
    const timeout = level === SOL_SOCKET ? TIMEOUT_OPTIONS.get(option) : undefined;
    if (setAncillaryOption(socket, { level, option, isOn: isOn() })) return 0;
    if (socket instanceof DatagramDescription)
      setHeaderField(socket, {
        level,
        type: option,
        content: thread.copy(thread.argument(3), thread.int(4)),
      });
    if (level === SOL_SOCKET && BUFFER_OPTIONS.includes(option)) {
      const size = thread.readInt(thread.argument(3)) >>> 0;
      socket.buffers ??= new Map();
      socket.buffers.set(option, Math.max(MIN_BUFFER, 2 * Math.min(size, DEFAULT_BUFFER)));
    } else if (timeout !== undefined)
      socket[timeout] = durationOf(thread.copy(thread.argument(3), 16), 1_000);
    else if (level === SOL_SOCKET && option === SO_REUSEPORT) socket.sharesPort = isOn();
    else if (level === SOL_SOCKET && option === SO_REUSEADDR) socket.reusesAddress = isOn();
    else if (level === SOL_SOCKET && option === SO_LINGER)
      socket.resetsOnClose = isOn() && thread.readInt(thread.argument(3) + 4) === 0;
    else if (level === SOL_TCP && option === TCP_USER_TIMEOUT && socket instanceof StreamDescription)
      socket.setUserTimeout(thread.copy(thread.argument(3), 4).readUInt32LE(0) * MILLISECOND);
    else if (level === SOL_IPV6 && option === IPV6_V6ONLY) {
      if (isOn()) thread.process.only6.add(thread.int(0));
      else thread.process.only6.delete(thread.int(0));
    } else if (socket instanceof StreamDescription) keepAlive(thread, socket);
    return 0;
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

function bytesOfInt(value: number): Buffer {
  return Buffer.from(Int32Array.of(value).buffer);
}

/** Applies SO_KEEPALIVE, TCP_KEEPIDLE, TCP_KEEPINTVL and TCP_KEEPCNT. */
function keepAlive(thread: Thread, socket: StreamDescription): void {
  const [level, option] = [thread.int(1), thread.int(2)];
  const value = thread.readInt(thread.argument(3));
  const [SOL_SOCKET, SO_KEEPALIVE] = [1, 9];
  const [SOL_TCP, TCP_KEEPIDLE, TCP_KEEPINTVL, TCP_KEEPCNT] = [6, 4, 5, 6];
  const isTcp = level === SOL_TCP;
  const { keeping } = socket;
  if (level === SOL_SOCKET && option === SO_KEEPALIVE) keeping.on = value !== 0;
  else if (isTcp && option === TCP_KEEPIDLE) keeping.idle = value * SECOND;
  else if (isTcp && option === TCP_KEEPINTVL) keeping.interval = value * SECOND;
  else if (isTcp && option === TCP_KEEPCNT) keeping.count = value;
  else return;
  socket.keepAlive(keeping.on ? { ...keeping } : null);
}
