import type { Region } from '../../../core/runtime/regions.ts';
import { regionAt } from '../../../core/runtime/regions.ts';
import type { AddressSpace } from './address-space.ts';

/** An entry of the dynamic loader's list of libraries (`struct link_map` in link.h). */
export interface Library {
  /** The address of the entry. */
  readonly entry: number;
  /** The difference between addresses in memory and in the file. */
  readonly bias: number;
  /** The address of the dynamic section. */
  readonly dynamic: number;
  /** The path that the program sees. */
  readonly name: string;
  /** The real path. */
  readonly file: string;
}

/** Offsets in `struct link_map`. */
export const LINK_MAP = { bias: 0, name: 8, dynamic: 16, next: 24 };

const [AT_PHDR, AT_PHNUM] = [3, 5];
const [PT_DYNAMIC, PT_PHDR] = [2, 6];
const DT_DEBUG = 21;
const HEADER_BYTES = 56;

/** A limit for walking the list, in case the program has corrupted it. */
const MAX_LIBRARIES = 4096;

/** The shared libraries that a process has loaded from files. Empty for a static program. */
export function librariesOf(memory: AddressSpace, regions: readonly Region[]): Library[] {
  const libraries: Library[] = [];
  let entry = firstEntry(memory);
  for (let count = 0; entry !== 0 && count < MAX_LIBRARIES; count++) {
    const dynamic = memory.word(entry + LINK_MAP.dynamic);
    const file = regionAt(regions, dynamic)?.name ?? '';
    const name = memory.text(memory.word(entry + LINK_MAP.name));
    // The first entry is the program itself.
    if (count > 0 && file.startsWith('/'))
      libraries.push({ entry, bias: memory.word(entry + LINK_MAP.bias), dynamic, name, file });
    entry = memory.word(entry + LINK_MAP.next);
  }
  return libraries;
}

/**
 * Returns the address of the first `struct link_map`, or 0. DT_DEBUG in the dynamic section points to the loader's `struct r_debug`,
 * which has it.
 */
export function firstEntry(memory: AddressSpace): number {
  const vector = memory.auxiliaryVector();
  const at = lookUp(vector, AT_PHDR);
  const table = memory.read(at, HEADER_BYTES * lookUp(vector, AT_PHNUM));
  const headers = new Map<number, { address: number; length: number }>();
  for (let i = 0; i + HEADER_BYTES <= table.length; i += HEADER_BYTES)
    headers.set(table.readUInt32LE(i), {
      address: Number(table.readBigUInt64LE(i + 16)),
      length: Number(table.readBigUInt64LE(i + 40)),
    });
  const dynamic = headers.get(PT_DYNAMIC);
  if (dynamic === undefined) return 0;
  const bias = at - (headers.get(PT_PHDR)?.address ?? at);
  const debug = lookUp(memory.read(bias + dynamic.address, dynamic.length), DT_DEBUG);
  return debug === 0 ? 0 : memory.word(debug + 8);
}

/** Looks up a tag in a table of pairs of 8-byte words. Returns 0 if it is absent. */
function lookUp(pairs: Buffer, tag: number): number {
  for (let at = 0; at + 16 <= pairs.length; at += 16)
    if (pairs.readBigUInt64LE(at) === BigInt(tag)) return Number(pairs.readBigUInt64LE(at + 8));
  return 0;
}
