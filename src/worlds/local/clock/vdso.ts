/** The library that the kernel maps into each process, so that it reads clocks without a system call. */
export interface Vdso {
  /** Offsets of its functions, by the names of their system calls: `getcpu`. */
  readonly offsets: Readonly<Record<string, number>>;
  /** First byte behind the ELF image. */
  readonly end: number;
  /** First byte that code of ours may take, a multiple of 64. */
  readonly tail: number;
  /** Bytes from there to the end of the mapping. */
  readonly room: number;
}

// Kinds of segments, and of entries of the dynamic one.
const [PT_LOAD, PT_DYNAMIC] = [1, 2];
const [DT_STRTAB, DT_SYMTAB] = [5, 6];
const SYMBOL_BYTES = 24;

/** Where fewer bytes are free behind the image, our code also takes the place of its table of sections, which no program reads. That has some 800 bytes. */
const ENOUGH = 800;

/** Processors by their numbers in ELF files and by Node's names. */
export const ELF_PROCESSORS = { x64: 62, arm64: 183 } as const;

/**
 * Reads a vDSO, a small ELF shared object (System V ABI, chapters 4 and 5; vdso(7)), as a dynamic linker does. Throws an `Error` that says what
 * about it is not as expected.
 */
export function parseVdso(image: Uint8Array, arch: string = process.arch): Vdso {
  const view = new DataView(image.buffer, image.byteOffset, image.byteLength);
  if (view.getUint32(0) !== 0x7f454c46) throw new Error('its vDSO is no ELF file');
  if (image[4] !== 2) throw new Error('it is a 32-bit program');
  if (view.getUint16(18, true) !== ELF_PROCESSORS[arch as keyof typeof ELF_PROCESSORS])
    throw new Error('it is a program for another processor');
  const word = (at: number) => Number(view.getBigUint64(at, true));
  const segment = (kind: number) => {
    for (let i = 0; i < view.getUint16(56, true); i++) {
      const at = word(32) + i * view.getUint16(54, true);
      if (view.getUint32(at, true) === kind) return { from: word(at + 8), to: word(at + 8) + word(at + 32) };
    }
    throw new Error(`its vDSO has no segment of type ${kind}`);
  };
  const dynamic = segment(PT_DYNAMIC);
  const tables = new Map<number, number>();
  for (let at = dynamic.from; at < dynamic.to; at += 16) tables.set(word(at), word(at + 8));
  const [symbols = 0, names = 0] = [tables.get(DT_SYMTAB), tables.get(DT_STRTAB)];
  const offsets: Record<string, number> = {};
  // The kernel's linker scripts put the names right behind the symbols.
  for (let at = symbols; at + SYMBOL_BYTES <= names; at += SYMBOL_BYTES) {
    const [, name] =
      /^__(?:vdso|kernel)_(\w+)$/.exec(stringAt(image, names + view.getUint32(at, true))) ?? [];
    if (name !== undefined) offsets[name] = word(at + 8);
  }
  const loaded = segment(PT_LOAD).to;
  const end = Math.max(loaded, word(40) + view.getUint16(58, true) * view.getUint16(60, true));
  const tail = aligned(image.length - aligned(end) >= ENOUGH ? end : loaded);
  return { offsets, end, tail, room: image.length - tail };
}

function aligned(offset: number): number {
  return Math.ceil(offset / 64) * 64;
}

function stringAt(bytes: Uint8Array, at: number): string {
  return new TextDecoder().decode(bytes.subarray(at, bytes.indexOf(0, at)));
}
