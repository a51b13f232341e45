import { openLibc } from '../../../core/runtime/libc.ts';

const libc = openLibc();
const currentCore: () => number = libc.func('int sched_getcpu()');
const getAffinity: AffinityCall = libc.func('int sched_getaffinity(int tid, uint64_t size, void *cores)');
const setAffinity: AffinityCall = libc.func('int sched_setaffinity(int tid, uint64_t size, void *cores)');
type AffinityCall = (tid: 0, size: number, cores: Uint8Array) => number;

/** The size of a CPU mask for 1024 cores. */
const MASK_BYTES = 128;

/**
 * Pins this thread, and the processes that it starts, to its current core until the returned function is called. Tracer and tracees
 * never run at the same time, and on separate cores each switch would wait for the other core to wake up.
 */
export function pinToCore(): () => void {
  const originalMask = new Uint8Array(MASK_BYTES);
  const core = currentCore();
  if (core < 0 || core >= 8 * MASK_BYTES || getAffinity(0, MASK_BYTES, originalMask) < 0) return () => {};
  const singleCore = new Uint8Array(MASK_BYTES);
  singleCore[core >> 3] = 1 << (core & 7);
  setAffinity(0, MASK_BYTES, singleCore);
  return () => void setAffinity(0, MASK_BYTES, originalMask);
}
