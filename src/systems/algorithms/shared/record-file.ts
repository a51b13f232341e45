import { COARSE_DISK } from '../../../core/faults/disk.ts';
import type { Disk, NodeContext } from '../../../core/world/node-program.ts';

/**
 * An append-only file of records, one JSON text a line. A power loss may tear the last line; a torn line never parses,
 * since it lacks its closing bracket. It may also leave zeros in place of a sector that was never written, and then nothing from there
 * on was synced. Damage of any other kind stops the node.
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
      if (!(COARSE_DISK in disk) && lacksSector(lines.slice(0, i + 1).join('\n'))) break;
      stop(`${file}, record ${i + 1}: damaged, and not by a torn write`);
    }
  }
  return records;
}

const SECTOR = 512;

/** Whether the first zeros of a text reach to the end of their sector. JSON has no zero bytes. */
function lacksSector(text: string): boolean {
  const bytes = Buffer.from(text);
  const first = bytes.indexOf(0);
  return first !== -1 && bytes.subarray(first, first + SECTOR - (first % SECTOR)).every((byte) => byte === 0);
}

export function appendRecord(disk: Disk, file: string, record: object): void {
  disk.append(file, `${JSON.stringify(record)}\n`);
}

/** Replaces the whole file at once; it lasts when a sync that begins after this call is done. */
export function replaceRecords(disk: Disk, file: string, records: readonly object[]): void {
  const text = records.map((record) => `${JSON.stringify(record)}\n`).join('');
  disk.write(`${file}.new`, text);
  disk.rename(`${file}.new`, file);
}
