import { readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { outside } from '../../../../core/determinism/thread-state.ts';
import type { Socket } from '../../descriptors/socket.ts';
import {
  AF_INET,
  AF_INET6,
  AF_UNIX,
  AF_UNSPEC,
  readSocketAddress,
  type SocketAddress,
} from '../../descriptors/socket-address.ts';
import { lookAt } from '../../disk/look-at.ts';
import { CallError } from '../../kernel/call-error.ts';
import { ERRNO } from '../../kernel/errno.ts';
import type { Thread } from '../../kernel/kernel.ts';

/** The size of a `struct sockaddr_storage`, which fits any address. */
const MAX_LENGTH = 128;

/**
 * Reads a socket address. Returns null if there is none or its family is not simulated. The relative path of a Unix socket is made absolute.
 * An abstract address, which starts with a zero byte, is left unchanged.
 */
export function addressAt(thread: Thread, address: number, length: number): SocketAddress | null {
  if (length < 0 || length > MAX_LENGTH) throw new CallError(ERRNO.EINVAL);
  if (address === 0 || length === 0) return null;
  const given = readSocketAddress(thread.copy(address, length));
  if (given?.family !== AF_UNIX || given.address === '' || /^[\0/]/.test(given.address)) return given;
  const folder = outside(() => readlinkSync(`/proc/${thread.tracee.tid}/cwd`));
  const path = join(thread.process.machine.files.seen(folder), given.address);
  return { ...given, name: given.address, address: path };
}

/** Whether a Unix socket address is a path that does not exist. */
export function isMissing({ process }: Thread, address: string): boolean {
  const { files } = process.machine;
  return !address.startsWith('\0') && outside(() => lookAt(files.realTarget(address))) === null;
}

/** The minimum address length, by family. */
const MIN_LENGTHS: ReadonlyMap<number, number> = new Map([
  [AF_INET, 16],
  [AF_INET6, 24],
]);

/** Reads the required address of bind(2) or connect(2). Fails the call if it is missing or does not match the socket's family. */
export function neededAddress(thread: Thread, { family }: Socket): SocketAddress {
  const [address, length] = [thread.argument(1), thread.int(2)];
  const given = addressAt(thread, address, length);
  const shortest = length < 2 ? 2 : (MIN_LENGTHS.get(thread.copy(address, 2).readUInt16LE(0)) ?? 0);
  if (length < shortest) throw new CallError(ERRNO.EINVAL);
  const fits =
    given?.family === family ||
    given?.family === AF_UNSPEC ||
    (family === AF_INET6 && given?.family === AF_INET);
  if (given !== null && fits) return given;
  throw new CallError(family === AF_UNIX ? ERRNO.EINVAL : ERRNO.EAFNOSUPPORT);
}

/** Writes an address to the `addr` and `addrlen` arguments at `argIndex`, as accept(2) does: the address is truncated to fit, but its full length is stored. */
export function writeAddress(thread: Thread, argIndex: number, bytes: Buffer | null): void {
  const [into, length] = [thread.argument(argIndex), thread.argument(argIndex + 1)];
  const room = thread.readInt(length);
  if (room < 0) throw new CallError(ERRNO.EINVAL);
  if (bytes !== null) thread.put(into, bytes.subarray(0, room));
  thread.putInt(length, bytes?.length ?? 0);
}
