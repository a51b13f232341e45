import { openKoffi } from '../../../core/runtime/koffi.ts';
import { openLibc } from '../../../core/runtime/libc.ts';
import { CALL, type CallName } from './calls.ts';

const koffi = openKoffi();
const libc = openLibc();
const syscall: (...numbers: number[]) => number = libc.func(
  'int64_t syscall(int64_t call, int64_t a, int64_t b, int64_t c, int64_t d, int64_t e, int64_t f)',
);

/** Builds a `struct iovec` for the first `length` bytes of a buffer, which must be outside V8's heap. */
export function iovecOf(buffer: Buffer, length: number): Buffer {
  const iovec = Buffer.alloc(16);
  iovec.writeBigUInt64LE(koffi.address(buffer), 0);
  iovec.writeUInt32LE(length, 8);
  return iovec;
}

/** Makes a system call in this process. Returns its result, or a negative error number. A buffer must lie outside V8's heap. */
export function systemCall(name: CallName, ...args: readonly (number | Buffer)[]): number {
  const numbers = args.map((value) => (typeof value === 'number' ? value : Number(koffi.address(value))));
  return numberedCall(CALL[name], ...numbers);
}

/** Like `systemCall`, but takes the call's number. */
export function numberedCall(call: number, a = 0, b = 0, c = 0, d = 0, e = 0): number {
  const result = Number(syscall(call, a, b, c, d, e, 0));
  return result < 0 ? -koffi.errno() : result;
}

/** Like `systemCall`, but throws if the call fails. */
export function checkedCall(name: CallName, ...args: readonly (number | Buffer)[]): number {
  const result = systemCall(name, ...args);
  if (result < 0) throw new Error(`${name} failed: errno ${-result}`);
  return result;
}
