/** The layout of a vDSO: the library that the kernel maps into each process so that it can read clocks without a system call. */
export interface Vdso {
  /** Function offsets, keyed by system call name, such as `getcpu`. */
  readonly offsets: Readonly<Record<string, number>>;
  /** Offset of the first byte after the ELF image. */
  readonly end: number;
  /** Offset at which injected code may start, a multiple of 64. */
  readonly tail: number;
  /** Bytes from `tail` to the end of the mapping. */
  readonly room: number;
}

// Segment types, and tags of dynamic section entries.
const [PT_LOAD, PT_DYNAMIC] = [1, 2];
const [DT_STRTAB, DT_SYMTAB] = [5, 6];
const SYMBOL_BYTES = 24;

/**
 * If fewer bytes are free after the image, the patch also overwrites the section table (about 800 bytes), which no
 * program reads.
 */
const MIN_FREE_BYTES = 800;

/** ELF `e_machine` values, keyed by `process.arch`. */
export const ELF_PROCESSORS = { x64: 62, arm64: 183 } as const;

/**
 * Parses a vDSO, a small ELF shared object (System V ABI, chapters 4 and 5; vdso(7)), as a dynamic linker does. Throws
 * if the image is not as expected.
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
  // The kernel's linker scripts put the string table directly after the symbol table.
  for (let at = symbols; at + SYMBOL_BYTES <= names; at += SYMBOL_BYTES) {
    const [, name] =
      /^__(?:vdso|kernel)_(\w+)$/.exec(stringAt(image, names + view.getUint32(at, true))) ?? [];
    if (name !== undefined) offsets[name] = word(at + 8);
  }
  const loaded = segment(PT_LOAD).to;
  const end = Math.max(loaded, word(40) + view.getUint16(58, true) * view.getUint16(60, true));
  const tail = aligned(image.length - aligned(end) >= MIN_FREE_BYTES ? end : loaded);
  return { offsets, end, tail, room: image.length - tail };
}

function aligned(offset: number): number {
  return Math.ceil(offset / 64) * 64;
}

function stringAt(bytes: Uint8Array, at: number): string {
  return new TextDecoder().decode(bytes.subarray(at, bytes.indexOf(0, at)));
}
