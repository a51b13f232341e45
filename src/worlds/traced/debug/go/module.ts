import { lastAtMost } from '../../../../core/binary-search.ts';
import { wordAt } from '../../disk/elf.ts';
import type { AddressSpace } from '../address-space.ts';

/** The magic numbers of the function tables of Go 1.18 and of 1.20 and later. */
const MAGIC = [0xfffffff0, 0xfffffff1];

/** Offsets in `runtime.moduledata` and in `runtime._func` (runtime/symtab.go). */
const MODULE = {
  header: 0,
  names: 8,
  units: 32,
  files: 56,
  values: 80,
  functions: 104,
  index: 128,
  text: 176,
};
const FUNCTION = { name: 4, frame: 16, file: 20, line: 24, unit: 32 };

/** A position in a Go function. Within an inlined call, the file and line are those of the callee. */
export interface GoFrame {
  readonly name: string;
  readonly file: string;
  readonly line: number;
}

/** The tables with which a Go runtime unwinds its stacks, read from the memory of a process. Stripped programs have them too. */
export class GoModule {
  private readonly memory: AddressSpace;
  private readonly address: number;
  private readonly index: Buffer;

  /** Searches a program's data, which begins at `start`, for the module. Null unless it is a program of Go 1.18 or later. */
  static find(memory: AddressSpace, start: number, data: Buffer): GoModule | null {
    for (let at = 0; at + MODULE.text < data.length; at += 8) {
      const header = wordAt(data, at);
      // The names follow the header directly.
      const distance = wordAt(data, at + MODULE.names) - header;
      if (distance < 72 || distance > 128) continue;
      const bytes = memory.read(header, 40);
      if (bytes.length === 40 && MAGIC.includes(bytes.readUInt32LE(0)) && wordAt(bytes, 32) === distance)
        return new GoModule(memory, start + at);
    }
    return null;
  }

  private constructor(memory: AddressSpace, address: number) {
    this.memory = memory;
    this.address = address;
    this.index = memory.read(this.field('index'), 8 * memory.word(address + MODULE.index + 8));
  }

  /** The position of an instruction, and the bytes between the stack pointer and the return address there. Null outside of Go code. */
  frameAt(counter: number): (GoFrame & { readonly size: number }) | null {
    const { index, memory } = this;
    const offset = counter - this.field('text');
    const count = index.length / 8;
    const i = lastAtMost(count, (each) => index.readUInt32LE(8 * each), offset);
    if (i < 0 || i === count - 1) return null;
    const record = memory.read(this.field('functions') + index.readUInt32LE(8 * i + 4), 36);
    const value = (table: number) =>
      this.valueAt(record.readUInt32LE(table), offset - index.readUInt32LE(8 * i));
    const unit = memory.read(
      this.field('units') + 4 * (record.readUInt32LE(FUNCTION.unit) + value(FUNCTION.file)),
      4,
    );
    return {
      name: memory.text(this.field('names') + record.readInt32LE(FUNCTION.name)),
      file: unit.length === 4 ? memory.text(this.field('files') + unit.readUInt32LE(0)) : '',
      line: value(FUNCTION.line),
      size: value(FUNCTION.frame),
    };
  }

  /** Decodes pairs of varints, a change of the value and a length of code, up to an offset in the function. Returns -1 if there is no value. */
  private valueAt(table: number, offset: number): number {
    if (table === 0) return -1;
    // A pair takes at most eight bytes, and covers at least one byte of code.
    const bytes = this.memory.read(this.field('values') + table, 8 * (offset + 2));
    let at = 0;
    const varint = () => {
      let sum = 0;
      for (let factor = 1; ; factor *= 128) {
        const byte = bytes[at++] ?? 0;
        sum += (byte & 127) * factor;
        if (byte < 128) return sum;
      }
    };
    for (let value = -1, end = 0; ; ) {
      const change = varint();
      if (change === 0 && at > 1) return -1;
      value += change % 2 === 0 ? change / 2 : -(change + 1) / 2;
      end += varint();
      if (offset < end) return value;
    }
  }

  private field(name: keyof typeof MODULE): number {
    return this.memory.word(this.address + MODULE[name]);
  }
}
