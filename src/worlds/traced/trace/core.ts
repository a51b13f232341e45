import { openKoffi } from '../../../core/runtime/koffi.ts';

const koffi = openKoffi();
const libc = koffi.load('libc.so.6');
const currentCore: () => number = libc.func('int sched_getcpu()');
const getCores: CoresCall = libc.func('int sched_getaffinity(int tid, uint64_t size, void *cores)');
const setCores: CoresCall = libc.func('int sched_setaffinity(int tid, uint64_t size, void *cores)');
type CoresCall = (tid: 0, size: number, cores: Uint8Array) => number;

/** Room for 1024 cores, a bit each. */
const BYTES = 128;

/**
 * This thread, and all that it starts from now on, stays on the core on which it runs, until the function that is given is called. It and the
 * programs that it traces only ever run by turns, and a core of its own for either makes each turn wait for the other core to wake up.
 */
export function stayOnCore(): () => void {
  const all = new Uint8Array(BYTES);
  const core = currentCore();
  if (core < 0 || core >= 8 * BYTES || getCores(0, BYTES, all) < 0) return () => {};
  const one = new Uint8Array(BYTES);
  one[core >> 3] = 1 << (core & 7);
  setCores(0, BYTES, one);
  return () => void setCores(0, BYTES, all);
}
