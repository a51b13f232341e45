import { isPageSize, type Pages } from './pages.ts';

const MAGIC = Buffer.from('d9d505f920a163d7', 'hex');

/** The size of the fields of a segment's header. */
export const JOURNAL_HEADER_BYTES = 28;

/** Whether a rollback journal begins here. Its transaction has then not committed. */
export function isJournal(head: Buffer): boolean {
  return head.length >= JOURNAL_HEADER_BYTES && MAGIC.equals(head.subarray(0, MAGIC.length));
}

/** Returns the pages that rolling back a journal would leave. */
export function rolledBack(pages: Pages, journal: Buffer): Pages {
  const [count, sectorSize, pageSize] = [16, 20, 24].map((at) => journal.readUInt32BE(at)) as [
    number,
    number,
    number,
  ];
  if (!isPageSize(pageSize) || sectorSize < 32) return pages;
  const restored = pages.slice(0, count);
  const recordBytes = pageSize + 8;
  for (let at = 0; isJournal(journal.subarray(at)); at = Math.ceil(at / sectorSize) * sectorSize) {
    // A journal that is never synced claims 2 ** 32 - 1 records.
    const [records, nonce] = [journal.readUInt32BE(at + 8), journal.readUInt32BE(at + 12)];
    at += sectorSize;
    for (let i = 0; i < records; i++, at += recordBytes) {
      if (at + recordBytes > journal.length) return restored;
      const number = journal.readUInt32BE(at);
      const page = journal.subarray(at + 4, at + 4 + pageSize);
      if (number === 0 || checksumOf(page, nonce) !== journal.readUInt32BE(at + 4 + pageSize))
        return restored;
      if (number <= Math.min(count, pages.length)) restored[number - 1] = page;
    }
  }
  return restored;
}

function checksumOf(page: Buffer, nonce: number): number {
  let sum = nonce;
  for (let at = page.length - 200; at > 0; at -= 200) sum += page[at]!;
  return sum >>> 0;
}
