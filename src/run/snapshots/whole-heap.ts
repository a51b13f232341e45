import { openKoffi } from '../../core/runtime/koffi.ts';
import { regionsOf } from '../../core/runtime/regions.ts';
import { assemble } from '../../worlds/local/clock/x86-64/assemble.ts';
import { CALL } from '../../worlds/traced/trace/calls.ts';
import { addressOf } from '../../worlds/traced/trace/libc.ts';
import { loadRoutine, symbolAddress } from '../../worlds/traced/trace/native-code.ts';

const MADV_DOFORK = 11;
const END_OF_MEMORY = 0x7fff_ffff_f000;

/** Its argument points to pairs of start and length, then -1, then the address of a function and five arguments for that function. */
const LISTING = `
  mov r9, rdi
next:
  mov eax, ${CALL.madvise}
  mov rdi, [r9]
  mov rsi, [r9+8]
  mov edx, ${MADV_DOFORK}
  syscall
  add r9, 16
  cmp qword ptr [r9], 0
  jge next
  mov rax, [r9+8]
  mov rdi, [r9+16]
  mov rsi, [r9+24]
  mov rdx, [r9+32]
  mov rcx, [r9+40]
  mov r8, [r9+48]
  push rax # aligns the stack
  call rax
  pop rcx
  ret
`;

let routine: ReturnType<typeof loadRoutine> = null;

/**
 * Returns a function that clears `MADV_DONTFORK`, which V8 sets on each of its pages, and then forks through this function of libc.
 * Both happen in one native call. Between two calls V8 may compile or collect garbage, and so map a page that the child would lack.
 */
export function wholeHeapForker(name: 'fork' | 'syscall', ...args: readonly number[]): () => number {
  const run = (routine ??= loadRoutine(assemble(LISTING).code, 'int'));
  if (run === null) throw new Error('fork failed: no executable memory');
  const words = [...ordinaryRanges(), -1, symbolAddress(name), ...args];
  const table = new BigInt64Array(new ArrayBuffer(8 * (words.length + 5)));
  table.set(words.map(BigInt));
  return () => {
    const pid = run(addressOf(table));
    if (pid < 0) throw new Error(`fork failed: errno ${openKoffi().errno()}`);
    return pid;
  };
}

/** The address space as pairs of start and length, without the vDSO and libuv's io_uring pages, at which `madvise` would stop. */
function ordinaryRanges(): number[] {
  const special = regionsOf('self').filter(({ name }) => /\[(vvar\w*|vdso|io_uring)\]$/.test(name));
  const starts = [0, ...special.map(({ end }) => end)];
  return starts.flatMap((start, i) => [start, (special[i]?.start ?? END_OF_MEMORY) - start]);
}
