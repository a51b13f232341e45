// Lists the goroutines of a traced Go process with their stack traces, by reading the Go runtime's data structures
// from the process's memory. It needs no symbols. A word is 8 bytes.

import { readlinkSync } from 'node:fs';
import type { Region } from '../../../../core/runtime/regions.ts';
import { wordAt } from '../../disk/elf.ts';
import type { Thread } from '../../kernel/kernel.ts';
import { RIP, RSP } from '../../processors/x86-64/layout.ts';
import type { GoFrame, GoTable } from '../../symbols/go-table.ts';
import { AddressSpace } from '../address-space.ts';
import { registersForDebugger } from '../debugger-registers.ts';
import { loadedGoTable } from './module.ts';

/** Byte offsets in `runtime.g`, Go's structure for a goroutine (runtime/runtime2.go). */
const G_OFFSETS = { stackLow: 0, stackHigh: 8, savedSp: 56, savedPc: 64, selfPointer: 72 };
/** The possible offsets of the goroutine ID (`goid`), which depend on the Go release. The status is in the word before the ID. */
const ID_OFFSETS = [160, 152];
/** The names of the status codes. A goroutine with any other status, such as dead, is not listed. */
const STATES: Readonly<Record<number, string>> = {
  1: 'runnable',
  2: 'running',
  3: 'syscall',
  4: 'waiting',
  9: 'preempted',
};

const MAX_GOROUTINES = 1_000_000;
const MAX_DATA_BYTES = 1 << 26;
const MAX_FRAMES = 64;

export interface Goroutine {
  readonly id: number;
  readonly state: string;
  readonly frames: readonly GoFrame[];
}

/** The stacks of the live goroutines of a thread's process. Null unless it is a program of Go 1.`oldest` or later whose runtime has started. */
export function goroutinesOf({ process, tracee }: Thread, oldest?: number): Goroutine[] | null {
  const memory = new AddressSpace(tracee.tid);
  try {
    const regions = memory.regions();
    const data = readDataSegment(memory, regions, readlinkSync(`/proc/${tracee.tid}/exe`));
    const functionTable = loadedGoTable(memory, data, oldest);
    const addresses = functionTable === null ? [] : findGoroutineAddresses(memory, data);
    // The first goroutine has ID 1, which identifies the right offset.
    const idOffset = ID_OFFSETS.find(
      (offset) => addresses.length > 0 && memory.word(addresses[0]! + offset) === 1,
    );
    if (functionTable === null || idOffset === undefined) return null;
    const threadRegisters = [...process.threads].map((thread) =>
      registersForDebugger(thread.tracee, memory, regions),
    );
    return addresses.flatMap((address) => {
      const g = memory.read(address, idOffset + 8);
      // Read only the lowest byte of the status, because the garbage collector sets higher bits.
      const state = STATES[g.readUInt8(idOffset - 8)];
      if (state === undefined) return [];
      const [stackLow, stackHigh] = [wordAt(g, G_OFFSETS.stackLow), wordAt(g, G_OFFSETS.stackHigh)];
      // If a thread is running on this goroutine's stack, use that thread's registers, since the saved registers are stale.
      const liveRegisters = threadRegisters.find(
        (registers) => registers.get(RSP) >= stackLow && registers.get(RSP) < stackHigh,
      );
      const frames = liveRegisters
        ? unwind(functionTable, memory, liveRegisters.get(RIP), liveRegisters.get(RSP), stackHigh)
        : unwind(
            functionTable,
            memory,
            wordAt(g, G_OFFSETS.savedPc),
            wordAt(g, G_OFFSETS.savedSp),
            stackHigh,
          );
      return [{ id: wordAt(g, idOffset), state, frames }];
    });
  } finally {
    memory.close();
  }
}

/** The writable memory of the executable: its data, and the zero-initialized variables that follow. */
function readDataSegment(memory: AddressSpace, regions: readonly Region[], executable: string): Buffer {
  const firstWritable = regions.findIndex(
    ({ name, permissions }) => name === executable && permissions[1] === 'w',
  );
  if (firstWritable < 0) return Buffer.alloc(0);
  const { start } = regions[firstWritable]!;
  let end = start;
  for (const region of regions.slice(firstWritable)) if (region.start === end) end = region.end;
  return memory.read(start, Math.min(end - start, MAX_DATA_BYTES));
}

/**
 * Finds `runtime.allgs`, the slice of all goroutines, by scanning the data segment. A `g` contains its own address, so
 * the result is the longest slice whose elements all point to such a structure.
 */
function findGoroutineAddresses(memory: AddressSpace, data: Buffer): number[] {
  const isGoroutine = (address: number) =>
    address !== 0 && memory.word(address + G_OFFSETS.selfPointer) === address;
  let longest: number[] = [];
  // A Go slice is three words: array pointer, length and capacity.
  for (let offset = 0; offset + 24 <= data.length; offset += 8) {
    const [array, length, capacity] = [
      wordAt(data, offset),
      wordAt(data, offset + 8),
      wordAt(data, offset + 16),
    ];
    if (length <= longest.length || capacity < length || capacity > MAX_GOROUTINES) continue;
    if (!isGoroutine(memory.word(array))) continue;
    const addresses = Array.from({ length }, (_, i) => memory.word(array + 8 * i));
    if (addresses.every(isGoroutine)) longest = addresses;
  }
  return longest;
}

/** Walks a stack from a program counter and a stack pointer. Returns the frames, innermost first. */
function unwind(
  functionTable: GoTable,
  memory: AddressSpace,
  startPc: number,
  startSp: number,
  stackHigh: number,
): GoFrame[] {
  const frames: GoFrame[] = [];
  for (let [pc, sp] = [startPc, startSp]; sp !== 0 && sp < stackHigh && frames.length < MAX_FRAMES; ) {
    const frame = functionTable.frameAt(pc);
    if (frame === null || frame.name === 'runtime.goexit') break;
    // Use the position of the preceding byte, because a return address may be in the line after the call.
    const previousByteFrame = functionTable.frameAt(pc - 1);
    const { name, file, line } = previousByteFrame?.name === frame.name ? previousByteFrame : frame;
    frames.push({ name, file, line });
    if (frame.size < 0) break;
    [pc, sp] = [memory.word(sp + frame.size), sp + frame.size + 8];
  }
  return frames;
}
