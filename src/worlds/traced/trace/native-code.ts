import { openKoffi } from '../../../core/runtime/koffi.ts';
import { systemCall } from './system-calls.ts';

const koffi = openKoffi();
const dlsym: (library: null, name: string) => number | bigint = koffi
  .load(null as never)
  .func('uint64_t dlsym(void *library, const char *name)');

const [PROT_READ, PROT_WRITE, PROT_EXEC] = [1, 2, 4];
const MAP_PRIVATE_ANONYMOUS = 0x22;

/** The address of a function in this process. */
export function symbolAddress(name: string): bigint {
  return BigInt(dlsym(null, name));
}

/** Turns machine code into a function with one address as its argument. Returns null if memory cannot be made executable. */
export function loadRoutine(code: Uint8Array, result: 'void' | 'int'): ((address: number) => number) | null {
  const page = systemCall('mmap', 0, code.length, PROT_READ | PROT_WRITE, MAP_PRIVATE_ANONYMOUS, -1);
  if (page < 0) return null;
  new Uint8Array(koffi.view(BigInt(page), code.length)).set(code);
  if (systemCall('mprotect', page, code.length, PROT_READ | PROT_EXEC) !== 0) return null;
  return koffi.decode(BigInt(page), koffi.proto(result, ['uint64_t']));
}
