// The file format is described in https://www.sqlite.org/fileformat2.html.

/** The committed pages of a database. Page 1 is at index 0. A page that has not changed is usually the same object in the next version. */
export type Pages = readonly (Buffer | undefined)[];

/** A database cannot be read. The message is a clause, as in `it is encrypted`. */
export class UnreadableError extends Error {}

export const HEADER_BYTES = 100;

const MAGIC = Buffer.from('SQLite format 3\0');

/** Whether a file that begins with these bytes is an unencrypted database. */
export function hasMagic(head: Buffer): boolean {
  return head.length >= HEADER_BYTES && MAGIC.equals(head.subarray(0, MAGIC.length));
}

/** Whether a number is a valid page size. */
export function isPageSize(size: number): boolean {
  return size >= 512 && size <= 65_536 && (size & (size - 1)) === 0;
}

/** Throws if a page is missing. */
export function pageAt(pages: Pages, number: number): Buffer {
  const page = pages[number - 1];
  if (page === undefined) throw new UnreadableError('it is corrupt');
  return page;
}

/** The numbers of the pages that differ between two versions, among those that both have. */
export function changedPages(before: Pages, after: Pages): Set<number> {
  const changed = new Set<number>();
  for (let i = 0; i < Math.min(before.length, after.length); i++)
    if (before[i] !== after[i] && (before[i] === undefined || after[i]?.equals(before[i]!) !== true))
      changed.add(i + 1);
  return changed;
}

/** Reads a variable-length integer, and returns it with the offset of the next byte. It is exact up to 2 ** 53. */
export function varintAt(bytes: Buffer, start: number): [value: number, end: number] {
  let value = 0;
  for (let at = start; ; at++) {
    const byte = bytes.readUInt8(at);
    if (at === start + 8) return [value * 256 + byte, at + 1];
    value = value * 128 + (byte & 0x7f);
    if (byte < 0x80) return [value, at + 1];
  }
}
