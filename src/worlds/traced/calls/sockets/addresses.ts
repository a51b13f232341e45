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

/** Length of a `struct sockaddr_storage`, which has room for any address. */
const LONGEST = 128;

/**
 * Reads an address that a program passes; null: it passes none, or one of a family that is not simulated. The relative path of a Unix socket is made
 * absolute; an abstract address, which begins with a zero byte, is no path.
 */
export function addressAt(thread: Thread, address: number, length: number): SocketAddress | null {
  if (length < 0 || length > LONGEST) throw new CallError(ERRNO.EINVAL);
  if (address === 0 || length === 0) return null;
  const given = readSocketAddress(thread.copy(address, length));
  if (given?.family !== AF_UNIX || given.address === '' || /^[\0/]/.test(given.address)) return given;
  const folder = outside(() => readlinkSync(`/proc/${thread.tracee.tid}/cwd`));
  const path = join(thread.process.machine.files.seen(folder), given.address);
  return { ...given, name: given.address, address: path };
}

/** Whether a Unix socket's address is the path of a file that isn't there. */
export function isMissing({ process }: Thread, address: string): boolean {
  const { files } = process.machine;
  return !address.startsWith('\0') && outside(() => lookAt(files.realTarget(address))) === null;
}

/** The least length of an address, by its family. */
const SHORTEST: ReadonlyMap<number, number> = new Map([
  [AF_INET, 16],
  [AF_INET6, 24],
]);

/** Reads the address that a call can't do without, and fails the call where it is missing or of another family than the socket. */
export function neededAddress(thread: Thread, { family }: Socket): SocketAddress {
  const [address, length] = [thread.argument(1), thread.int(2)];
  const given = addressAt(thread, address, length);
  const shortest = length < 2 ? 2 : (SHORTEST.get(thread.copy(address, 2).readUInt16LE(0)) ?? 0);
  if (length < shortest) throw new CallError(ERRNO.EINVAL);
  const fits =
    given?.family === family ||
    given?.family === AF_UNSPEC ||
    (family === AF_INET6 && given?.family === AF_INET);
  if (given !== null && fits) return given;
  throw new CallError(family === AF_UNIX ? ERRNO.EINVAL : ERRNO.EAFNOSUPPORT);
}

/** Writes an address where arguments `place` and `place + 1` say (`addr` and `addrlen` of accept(2)): as much as there is room for, and its whole length. */
export function giveAddress(thread: Thread, place: number, bytes: Buffer | null): void {
  const [into, length] = [thread.argument(place), thread.argument(place + 1)];
  const room = thread.readInt(length);
  if (room < 0) throw new CallError(ERRNO.EINVAL);
  if (bytes !== null) thread.put(into, bytes.subarray(0, room));
  thread.putInt(length, bytes?.length ?? 0);
}
