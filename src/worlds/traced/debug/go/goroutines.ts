// Lists the goroutines of a traced Go process with their stack traces, by reading the Go runtime's data structures
// from the process's memory. It needs no symbols. A word is 8 bytes.

import { readlinkSync, statSync } from 'node:fs';
import { type Region, regionAt } from '../../../../core/runtime/regions.ts';
import { wordAt } from '../../disk/elf.ts';
import type { Thread } from '../../kernel/kernel.ts';
import { RIP, RSP } from '../../processors/x86-64/layout.ts';
import type { GoFrame, GoTable } from '../../symbols/go-table.ts';
import { AddressSpace } from '../address-space.ts';
import { registersForDebugger } from '../debugger-registers.ts';
import { halvesOf, loadedGoTable } from './module.ts';

/** Byte offsets in `runtime.g`, Go's structure for a goroutine (runtime/runtime2.go). */
const G_OFFSETS = { stackLow: 0, stackHigh: 8, savedSp: 56, savedPc: 64, selfPointer: 72 };
/** The possible offsets of the goroutine ID (`goid`), which depend on the Go release. The status is in the word before the ID. */
const ID_OFFSETS = [160, 152];
/** The names of the status codes. */
const STATES: Readonly<Record<number, string>> = {
  1: 'runnable',
  2: 'running',
  3: 'syscall',
  4: 'waiting',
  8: 'copystack',
  9: 'preempted',
  10: 'leaked',
};
/** The status codes of structures that run no goroutine: `_Gidle`, `_Gdead` and `_Gdeadextra`. */
const UNUSED = [0, 6, 11];

const MAX_GOROUTINES = 1_000_000;
const MAX_DATA_BYTES = 1 << 26;
const MAX_FRAMES = 64;

const SLICE_BYTES = 24;

/** The function table of a program, and the address of `runtime.allgs`. */
interface GoProgram {
  readonly table: GoTable;
  readonly allgs: number;
}

/** The programs that were examined last. Finding their parts reads many megabytes, and a server is examined before many faults. */
const programs = new Map<string, GoProgram>();
const CACHED_PROGRAMS = 3;

type WordReader = (address: number) => number;

/** A frame on the stack. Histories record its own fields, so those ignore inlining. */
interface PhysicalFrame extends GoFrame {
  /** The frame as Go's traceback shows it: the inlined calls, innermost first, and then the function itself. */
  readonly logical: readonly GoFrame[];
}

export interface Goroutine {
  readonly id: number;
  readonly state: string;
  readonly frames: readonly PhysicalFrame[];
}

/** The stacks of the live goroutines of a thread's process. Null unless it is a Go program whose runtime has started. */
export function goroutinesOf({ process, tracee }: Thread): Goroutine[] | null {
  const memory = new AddressSpace(tracee.tid);
  try {
    const regions = memory.regions();
    const executable = `/proc/${tracee.tid}/exe`;
    const { start, initializedBytes, bytes } = dataSegmentOf(regions, readlinkSync(executable));
    const { dev, ino, ctimeNs } = statSync(executable, { bigint: true });
    const key = [dev, ino, ctimeNs, start].join();
    const known = programs.get(key);
    const functionTable = known?.table ?? loadedGoTable(memory, memory.read(start, initializedBytes));
    if (functionTable === null) return null;
    const word = memory.wordReader();
    const search = (from: number, length: number) =>
      findGoroutines(word, regions, from, memory.read(from, length));
    const found = (known && search(known.allgs, SLICE_BYTES)) ?? search(start, bytes);
    if (found === null) return null;
    const { allgs, addresses } = found;
    remember(key, { table: functionTable, allgs });
    // The first goroutine has ID 1, which identifies the right offset.
    const idOffset = ID_OFFSETS.find((offset) => word(addresses[0]! + offset) === 1);
    if (idOffset === undefined) return null;
    const threadRegisters = [...process.threads].map((thread) =>
      registersForDebugger(thread.tracee, memory, regions),
    );
    return addresses.flatMap((address) => {
      const g = memory.read(address, idOffset + 8);
      // Read only the lowest byte of the status, because the garbage collector sets higher bits.
      const state = stateOf(g.readUInt8(idOffset - 8));
      if (state === undefined) return [];
      const [stackLow, stackHigh] = [wordAt(g, G_OFFSETS.stackLow), wordAt(g, G_OFFSETS.stackHigh)];
      // If a thread is running on this goroutine's stack, use that thread's registers, since the saved registers are stale.
      const liveRegisters = threadRegisters.find(
        (registers) => registers.get(RSP) >= stackLow && registers.get(RSP) < stackHigh,
      );
      const pc = liveRegisters?.get(RIP) ?? wordAt(g, G_OFFSETS.savedPc);
      const sp = liveRegisters?.get(RSP) ?? wordAt(g, G_OFFSETS.savedSp);
      const frames = unwind(functionTable, memory, word, pc, sp, stackHigh);
      return [{ id: wordAt(g, idOffset), state, frames }];
    });
  } finally {
    memory.close();
  }
}

/** Names a status code, or returns undefined for an unused structure. A code of a later Go release must not hide its goroutine. */
export function stateOf(status: number): string | undefined {
  return UNUSED.includes(status) ? undefined : (STATES[status] ?? `status ${status}`);
}

function remember(key: string, program: GoProgram): void {
  programs.delete(key);
  programs.set(key, program);
  if (programs.size > CACHED_PROGRAMS) programs.delete(programs.keys().next().value!);
}

/** The writable memory of the executable: its initialized data, and the zeroed variables that follow. */
function dataSegmentOf(
  regions: readonly Region[],
  executable: string,
): { start: number; initializedBytes: number; bytes: number } {
  const first = regions.find(({ name, permissions }) => name === executable && permissions[1] === 'w');
  const segment = { start: first?.start ?? 0, initializedBytes: 0, bytes: 0 };
  for (const { start, end, name } of regions) {
    if (start !== segment.start + segment.bytes) continue;
    segment.bytes = Math.min(end - segment.start, MAX_DATA_BYTES);
    if (name === executable) segment.initializedBytes = segment.bytes;
  }
  return segment;
}

/**
 * Finds `runtime.allgs`, the slice of all goroutines, by scanning the `data` that was read at `start`. A `g` contains its own
 * address, so the result is the longest slice whose elements all point to such a structure.
 */
function findGoroutines(
  word: WordReader,
  regions: readonly Region[],
  start: number,
  data: Buffer,
): { readonly allgs: number; readonly addresses: readonly number[] } | null {
  // A read that fails is slow.
  const isMapped = (address: number) => address % 8 === 0 && regionAt(regions, address) !== undefined;
  const isGoroutine = (address: number) =>
    isMapped(address) && word(address + G_OFFSETS.selfPointer) === address;
  const halves = halvesOf(data);
  let longest: number[] = [];
  let allgs = 0;
  // A Go slice is three words: array pointer, length and capacity.
  for (let i = 0; i + 6 <= halves.length; i += 2) {
    const length = halves[i + 2]!;
    const capacity = halves[i + 4]!;
    if (length <= longest.length || capacity < length || capacity > MAX_GOROUTINES) continue;
    if (halves[i + 3] !== 0 || halves[i + 5] !== 0) continue;
    const array = wordAt(data, 4 * i);
    if (!isMapped(array) || !isGoroutine(word(array))) continue;
    const addresses = Array.from({ length }, (_, element) => word(array + 8 * element));
    if (addresses.every(isGoroutine)) [longest, allgs] = [addresses, start + 4 * i];
  }
  return longest.length === 0 ? null : { allgs, addresses: longest };
}

/** Walks a stack from a program counter and a stack pointer. Returns the frames, innermost first. */
function unwind(
  functionTable: GoTable,
  memory: AddressSpace,
  word: WordReader,
  startPc: number,
  startSp: number,
  stackHigh: number,
): PhysicalFrame[] {
  const frames: PhysicalFrame[] = [];
  for (let [pc, sp] = [startPc, startSp]; sp !== 0 && sp < stackHigh && frames.length < MAX_FRAMES;) {
    const frame = functionTable.frameAt(pc);
    if (frame === null || frame.name === 'runtime.goexit') break;
    // Use the position of the preceding byte, because a return address may be in the line after the call.
    const position = functionTable.frameAt(pc - 1)?.name === frame.name ? pc - 1 : pc;
    const { name, file, line } = functionTable.frameAt(position)!;
    const logical = functionTable.logicalFramesAt(position, (address, length) =>
      memory.read(address, length),
    );
    frames.push({ name, file, line, logical });
    if (frame.size < 0) break;
    [pc, sp] = [word(sp + frame.size), sp + frame.size + 8];
  }
  return frames;
}
