import { readlinkSync } from 'node:fs';
import type { Region } from '../../../../core/runtime/regions.ts';
import { wordAt } from '../../disk/elf.ts';
import type { Thread } from '../../kernel/kernel.ts';
import { RIP, RSP } from '../../processors/x86-64/layout.ts';
import type { GoFrame, GoTable } from '../../symbols/go-table.ts';
import { AddressSpace } from '../address-space.ts';
import { shownRegisters } from '../shown-registers.ts';
import { loadedGoTable } from './module.ts';

/** Offsets in `runtime.g` (runtime/runtime2.go): the bounds of the stack, and the saved context. */
const G = { low: 0, high: 8, stack: 56, counter: 64, self: 72 };
/** The possible offsets of `goid`, which depend on the Go release. The status is the word before it. */
const ID_OFFSETS = [160, 152];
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

/** The stacks of the live goroutines of a thread's process. Null unless it is a Go program whose runtime has started. */
export function goroutinesOf({ process, tracee }: Thread): Goroutine[] | null {
  const memory = new AddressSpace(tracee.tid);
  try {
    const regions = memory.regions();
    const data = dataOf(memory, regions, readlinkSync(`/proc/${tracee.tid}/exe`));
    const table = loadedGoTable(memory, data);
    const all = table === null ? [] : allGoroutines(memory, data);
    const idAt = ID_OFFSETS.find((offset) => all.length > 0 && memory.word(all[0]! + offset) === 1);
    if (table === null || idAt === undefined) return null;
    const threads = [...process.threads].map((thread) => shownRegisters(thread.tracee, memory, regions));
    return all.flatMap((address) => {
      const g = memory.read(address, idAt + 8);
      // Read only the lowest byte of the status, because the garbage collector sets higher bits.
      const state = STATES[g.readUInt8(idAt - 8)];
      if (state === undefined) return [];
      const [low, high] = [wordAt(g, G.low), wordAt(g, G.high)];
      const live = threads.find((registers) => registers.get(RSP) >= low && registers.get(RSP) < high);
      const frames = live
        ? unwind(table, memory, live.get(RIP), live.get(RSP), high)
        : unwind(table, memory, wordAt(g, G.counter), wordAt(g, G.stack), high);
      return [{ id: wordAt(g, idAt), state, frames }];
    });
  } finally {
    memory.close();
  }
}

/** The writable memory of the executable: its data, and the zero-initialized variables that follow. */
function dataOf(memory: AddressSpace, regions: readonly Region[], executable: string): Buffer {
  const first = regions.findIndex(({ name, permissions }) => name === executable && permissions[1] === 'w');
  if (first < 0) return Buffer.alloc(0);
  const { start } = regions[first]!;
  let end = start;
  for (const region of regions.slice(first)) if (region.start === end) end = region.end;
  return memory.read(start, Math.min(end - start, MAX_DATA_BYTES));
}

/**
 * Finds `runtime.allgs` without a symbol. It is the longest slice of pointers to structures that, like a `g`, contain their own
 * address.
 */
function allGoroutines(memory: AddressSpace, data: Buffer): number[] {
  const isGoroutine = (address: number) => address !== 0 && memory.word(address + G.self) === address;
  let longest: number[] = [];
  for (let at = 0; at + 24 <= data.length; at += 8) {
    const [array, length, capacity] = [wordAt(data, at), wordAt(data, at + 8), wordAt(data, at + 16)];
    if (length <= longest.length || capacity < length || capacity > MAX_GOROUTINES) continue;
    if (!isGoroutine(memory.word(array))) continue;
    const all = Array.from({ length }, (_, i) => memory.word(array + 8 * i));
    if (all.every(isGoroutine)) longest = all;
  }
  return longest;
}

function unwind(table: GoTable, memory: AddressSpace, first: number, top: number, high: number): GoFrame[] {
  const frames: GoFrame[] = [];
  for (let [counter, stack] = [first, top]; stack !== 0 && stack < high && frames.length < MAX_FRAMES; ) {
    const frame = table.frameAt(counter);
    if (frame === null || frame.name === 'runtime.goexit') break;
    // Use the position of the preceding byte, because a return address may be in the line after the call.
    const before = table.frameAt(counter - 1);
    const { name, file, line } = before?.name === frame.name ? before : frame;
    frames.push({ name, file, line });
    if (frame.size < 0) break;
    [counter, stack] = [memory.word(stack + frame.size), stack + frame.size + 8];
  }
  return frames;
}
