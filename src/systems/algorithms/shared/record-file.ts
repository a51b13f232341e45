import type { Disk, NodeContext } from '../../../core/world/node-program.ts';

/**
 * Reads an append-only file with one JSON record per line. Reading stops silently at the two kinds of damage that a
 * power loss can cause:
 * - a torn last line, which never parses because it lacks its closing bracket;
 * - a zeroed sector that was never written, which means that nothing after it was synced.
 * Any other damage stops the node.
 */
export function readRecords<R extends object>(
  { disk, stop }: Pick<NodeContext<never>, 'disk' | 'stop'>,
  file: string,
): R[] {
  const lines = (disk.read(file) ?? '').split('\n');
  const records: R[] = [];
  for (const [i, line] of lines.entries()) {
    if (line === '') continue;
    try {
      records.push(JSON.parse(line) as R);
    } catch {
      if (i === lines.length - 1) break;
      if (hasUnwrittenSector(lines.slice(0, i + 1).join('\n'))) break;
      stop(`${file}, record ${i + 1}: damaged, and not by a torn write`);
    }
  }
  return records;
}

const SECTOR = 512;

/** Whether the first zero byte starts a run of zeros up to the end of its sector. JSON has no zero bytes. */
function hasUnwrittenSector(text: string): boolean {
  const bytes = Buffer.from(text);
  const first = bytes.indexOf(0);
  return first !== -1 && bytes.subarray(first, first + SECTOR - (first % SECTOR)).every((byte) => byte === 0);
}

export function appendRecord(disk: Disk, file: string, record: object): void {
  disk.append(file, `${JSON.stringify(record)}\n`);
}

/** Replaces the whole file atomically. The change is durable once a sync that starts after this call completes. */
export function replaceRecords(disk: Disk, file: string, records: readonly object[]): void {
  const text = records.map((record) => `${JSON.stringify(record)}\n`).join('');
  disk.write(`${file}.new`, text);
  disk.rename(`${file}.new`, file);
}
