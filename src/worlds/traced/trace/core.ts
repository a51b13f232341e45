import { openLibc } from '../../../core/runtime/libc.ts';

const libc = openLibc();
const currentCore: () => number = libc.func('int sched_getcpu()');
const getCores: CoresCall = libc.func('int sched_getaffinity(int tid, uint64_t size, void *cores)');
const setCores: CoresCall = libc.func('int sched_setaffinity(int tid, uint64_t size, void *cores)');
type CoresCall = (tid: 0, size: number, cores: Uint8Array) => number;

/** The size of a CPU mask for 1024 cores. */
const BYTES = 128;

/**
 * Pins this thread, and the processes that it starts, to its current core until the returned function is called. Tracer and tracees only ever
 * take turns, and on separate cores each turn would wait for the other core to wake up.
 */
export function stayOnCore(): () => void {
  const all = new Uint8Array(BYTES);
  const core = currentCore();
  if (core < 0 || core >= 8 * BYTES || getCores(0, BYTES, all) < 0) return () => {};
  const single = new Uint8Array(BYTES);
  single[core >> 3] = 1 << (core & 7);
  setCores(0, BYTES, single);
  return () => void setCores(0, BYTES, all);
}
