import { openKoffi } from './koffi.ts';

type Library = ReturnType<ReturnType<typeof openKoffi>['load']>;

let libc: Library | undefined;

/** Loads glibc, once per thread. Throws without koffi or glibc. */
export function openLibc(): Library {
  libc ??= openKoffi().load('libc.so.6');
  return libc;
}

/** waitpid(2). `status` is the address that receives the status, or 0: numbers cross into native code faster than buffers. */
export type Waitpid = (pid: number, status: number, options: number) => number;

export function bindWaitpid(): Waitpid {
  return openLibc().func('int waitpid(int pid, uint64_t status, int options)');
}

/** Binds ptrace(2), with integers as its address and data. */
export function bindPtrace(): (
  request: number,
  tid: number,
  address: number | bigint,
  data: number | bigint,
) => number {
  return openLibc().func('int64_t ptrace(int64_t request, int tid, uint64_t address, uint64_t data)');
}
