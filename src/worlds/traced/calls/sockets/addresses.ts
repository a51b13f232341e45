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
import { tryLstat } from '../../disk/real-files.ts';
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
  const parsed = readSocketAddress(thread.copy(address, length));
  if (parsed?.address.includes('\uFFFD')) throw new CallError(ERRNO.EILSEQ);
  if (parsed?.family !== AF_UNIX || parsed.address === '' || /^[\0/]/.test(parsed.address)) return parsed;
  const cwd = outside(() => readlinkSync(`/proc/${thread.tracee.tid}/cwd`));
  const path = join(thread.process.machine.files.seen(cwd), parsed.address);
  return { ...parsed, name: parsed.address, address: path };
}

/** Whether a Unix socket address is a path that does not exist. */
export function isMissing({ process }: Thread, address: string): boolean {
  const { files } = process.machine;
  return !address.startsWith('\0') && outside(() => tryLstat(files.realTarget(address))) === null;
}

/** The minimum address length, by family. */
const MIN_LENGTHS: ReadonlyMap<number, number> = new Map([
  [AF_INET, 16],
  [AF_INET6, 24],
]);

/** Reads the required address of bind(2) or connect(2). Fails the call if it is missing or does not match the socket's family. */
export function requiredAddress(thread: Thread, { family }: Socket): SocketAddress {
  const [address, length] = [thread.argument(1), thread.int(2)];
  const parsed = addressAt(thread, address, length);
  const minLength = length < 2 ? 2 : (MIN_LENGTHS.get(thread.copy(address, 2).readUInt16LE(0)) ?? 0);
  if (length < minLength) throw new CallError(ERRNO.EINVAL);
  const matchesFamily =
    parsed?.family === family ||
    parsed?.family === AF_UNSPEC ||
    (family === AF_INET6 && parsed?.family === AF_INET);
  if (parsed !== null && matchesFamily) return parsed;
  throw new CallError(family === AF_UNIX ? ERRNO.EINVAL : ERRNO.EAFNOSUPPORT);
}

/**
 * Writes an address to the `addr` and `addrlen` arguments at `argIndex`. As in accept(2), the address is truncated to fit, but its
 * full length is stored.
 */
export function writeAddress(thread: Thread, argIndex: number, bytes: Buffer | null): void {
  const [into, length] = [thread.argument(argIndex), thread.argument(argIndex + 1)];
  const capacity = thread.readInt(length);
  if (capacity < 0) throw new CallError(ERRNO.EINVAL);
  if (bytes !== null) thread.put(into, bytes.subarray(0, capacity));
  thread.putInt(length, bytes?.length ?? 0);
}
