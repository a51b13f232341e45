import { openKoffi } from '../../../core/runtime/koffi.ts';
import { CALL, type CallName } from './calls.ts';

const koffi = openKoffi();
const libc = koffi.load('libc.so.6');
const syscall: (...numbers: number[]) => number = libc.func(
  'int64_t syscall(int64_t call, int64_t a, int64_t b, int64_t c, int64_t d, int64_t e)',
);

/** A `struct iovec` for the beginning of a buffer that lies outside V8's heap. */
export function iovecOf(buffer: Buffer, length: number): Buffer {
  const iovec = Buffer.alloc(16);
  iovec.writeBigUInt64LE(koffi.address(buffer), 0);
  iovec.writeUInt32LE(length, 8);
  return iovec;
}

/** Makes a system call in this process. Returns its result, or a negative error number. A buffer must lie outside V8's heap. */
export function systemCall(name: CallName, ...args: readonly (number | Buffer)[]): number {
  const numbers = [0, 1, 2, 3, 4].map((i) => {
    const value = args[i] ?? 0;
    return typeof value === 'number' ? value : Number(koffi.address(value));
  });
  const result = Number(syscall(CALL[name], ...numbers));
  return result < 0 ? -koffi.errno() : result;
}

/** As `systemCall`, but throws if the call fails. */
export function checkedCall(name: CallName, ...args: readonly (number | Buffer)[]): number {
  const result = systemCall(name, ...args);
  if (result < 0) throw new Error(`${name} failed: errno ${-result}`);
  return result;
}
