import { sigaction } from './libc.ts';
import { symbolAddress } from './native-code.ts';
import { systemCall } from './system-calls.ts';

/** The tick signal. Node.js does not use it, and its default action is to ignore it. */
const SIGURG = 23;
const SIGEV_THREAD_ID = 4;
const CPUCLOCK_SCHED = 2;

/** CPU time between two ticks, ns. */
const PERIOD = 10_000_000n;

let hasHandler = false;

/**
 * Interrupts this thread's `waitpid` whenever a traced process has used another 10 ms of CPU time. A tracee runs only while its
 * tracer waits or polls for it, so no other blocking call sees the signal. Returns a function that stops the ticks. Does nothing if
 * no timer is available.
 */
export function startCpuTicks(pid: number): () => void {
  hasHandler ||= installHandler();
  // The kernel gets the addresses of these buffers, so they must be outside V8's heap.
  const [event, id, times] = [0, 1, 2].map(() => Buffer.allocUnsafeSlow(128).fill(0)) as [
    Buffer,
    Buffer,
    Buffer,
  ];
  event.writeInt32LE(SIGURG, 8);
  event.writeInt32LE(SIGEV_THREAD_ID, 12);
  event.writeInt32LE(systemCall('gettid'), 16);
  const clock = (~pid << 3) | CPUCLOCK_SCHED;
  if (!hasHandler || systemCall('timer_create', clock, event, id) !== 0) return () => {};
  const timer = id.readInt32LE(0);
  times.writeBigInt64LE(PERIOD, 8);
  times.writeBigInt64LE(PERIOD, 24);
  systemCall('timer_settime', timer, 0, times);
  return () => void systemCall('timer_delete', timer);
}

/** Installs a handler without `SA_RESTART`, because otherwise the signal would not interrupt a call. `getpid` serves as a no-op handler. */
function installHandler(): boolean {
  const action = Buffer.alloc(152);
  action.writeBigUInt64LE(symbolAddress('getpid'));
  return sigaction(SIGURG, action, null) === 0;
}
