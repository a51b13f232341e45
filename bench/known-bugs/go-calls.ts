// Go makes system calls without libc, so a mutant of a Go program is a patched binary. Supports Go 1.26 on x86-64.

interface Section {
  readonly address: number;
  readonly offset: number;
}

/** A function, with offsets in the file. */
interface GoFunction {
  readonly name: string;
  readonly start: number;
  readonly end: number;
}

const CALL = 0xe8;
/** `xor eax, eax; xor ebx, ebx; nop`: as long as a call, and leaves a nil error in the result registers. */
const NIL_ERROR = Buffer.from([0x31, 0xc0, 0x31, 0xdb, 0x90]);

/** Replaces the calls from one function to another, which must return only an error. Names omit the package's directory. */
export function removeCalls(binary: Buffer, caller: string, callee: string): void {
  const functions = functionsOf(binary);
  const [from, to] = [caller, callee].map((wanted) => {
    const found = functions.find(({ name }) => name === wanted || name.endsWith(`/${wanted}`));
    if (found === undefined) throw new Error(`the program has no function ${wanted}`);
    return found;
  }) as [GoFunction, GoFunction];
  let removed = 0;
  for (let at = from.start; at + NIL_ERROR.length <= from.end; at++) {
    if (binary[at] !== CALL || at + NIL_ERROR.length + binary.readInt32LE(at + 1) !== to.start) continue;
    NIL_ERROR.copy(binary, at);
    removed++;
  }
  if (removed === 0) throw new Error(`${caller} does not call ${callee}`);
}

/** Reads the runtime's function table, which a stripped binary still has: `pcHeader` and `moduledata` in runtime/symtab.go. */
function functionsOf(binary: Buffer): GoFunction[] {
  const text = sectionOf(binary, '.text');
  const header = sectionOf(binary, '.gopclntab').offset;
  const base = word(binary, sectionOf(binary, '.go.module').offset + 176) - text.address + text.offset;
  const [names, table] = [header + word(binary, header + 32), header + word(binary, header + 64)];
  return Array.from({ length: word(binary, header + 8) }, (_, i) => {
    const entry = table + 8 * i;
    const record = table + binary.readUInt32LE(entry + 4);
    return {
      name: stringAt(binary, names + binary.readUInt32LE(record + 4)),
      start: base + binary.readUInt32LE(entry),
      end: base + binary.readUInt32LE(entry + 8),
    };
  });
}

function sectionOf(elf: Buffer, name: string): Section {
  const headerOf = (index: number): number => word(elf, 0x28) + index * elf.readUInt16LE(0x3a);
  const names = word(elf, headerOf(elf.readUInt16LE(0x3e)) + 24);
  for (let index = 0; index < elf.readUInt16LE(0x3c); index++) {
    const header = headerOf(index);
    if (stringAt(elf, names + elf.readUInt32LE(header)) === name)
      return { address: word(elf, header + 16), offset: word(elf, header + 24) };
  }
  throw new Error(`the program has no section ${name}`);
}

function word(bytes: Buffer, at: number): number {
  return Number(bytes.readBigUInt64LE(at));
}

function stringAt(bytes: Buffer, at: number): string {
  return bytes.toString('latin1', at, bytes.indexOf(0, at));
}
