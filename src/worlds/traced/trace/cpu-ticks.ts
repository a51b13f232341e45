import { openKoffi } from '../../../core/runtime/koffi.ts';
import { CALL } from './calls.ts';

const koffi = openKoffi();
const libc = koffi.load('libc.so.6');
type Argument = number | Uint8Array | Int32Array | null;
const call = (types: string): ((...args: Argument[]) => number) =>
  libc.func(`int64_t syscall(int64_t call, ${types})`);
const createTimer = call('int64_t clock, void *event, void *id');
const setTimer = call('int64_t id, int64_t flags, void *next, void *before');
const plainCall = call('int64_t argument');
const sigaction: (signal: number, action: Uint8Array, before: null) => number = libc.func(
  'int sigaction(int signal, void *action, void *before)',
);
const dlsym: (library: null, name: string) => number | bigint = koffi
  .load(null as never)
  .func('uint64_t dlsym(void *library, const char *name)');

/** Node.js does not use it, and it is harmless without a handler. */
const SIGURG = 23;
const SIGEV_THREAD_ID = 4;
const CPUCLOCK_SCHED = 2;

/** CPU time between two ticks, ns. */
const PERIOD = 10_000_000n;

let hasHandler = false;

/**
 * Interrupts this thread's `waitpid` whenever a traced process has used another 10 ms of CPU time. A tracee only runs while its tracer
 * waits or polls for it, so no other blocking call sees the signal. Returns the function that stops the ticks. If the kernel has no timer to spare, there are none.
 */
export function startCpuTicks(pid: number): () => void {
  hasHandler ||= installHandler();
  const event = Buffer.alloc(64);
  event.writeInt32LE(SIGURG, 8);
  event.writeInt32LE(SIGEV_THREAD_ID, 12);
  event.writeInt32LE(Number(plainCall(CALL.gettid, 0)), 16);
  const id = new Int32Array(1);
  const clock = (~pid << 3) | CPUCLOCK_SCHED;
  if (!hasHandler || Number(createTimer(CALL.timer_create, clock, event, id)) !== 0) return () => {};
  setTimer(
    CALL.timer_settime,
    id[0]!,
    0,
    new Uint8Array(BigInt64Array.of(0n, PERIOD, 0n, PERIOD).buffer),
    null,
  );
  return () => void plainCall(CALL.timer_delete, id[0]!);
}

/** Only a signal with a handler, and without `SA_RESTART`, interrupts a call. `getpid` serves as a handler that does nothing. */
function installHandler(): boolean {
  const action = Buffer.alloc(152);
  action.writeBigUInt64LE(BigInt(dlsym(null, 'getpid')));
  return sigaction(SIGURG, action, null) === 0;
}
