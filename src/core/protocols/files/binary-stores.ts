// Embedded stores such as LevelDB and LMDB lay out the same data differently in equivalent runs, so their files cannot be compared.

import type { Disk } from '../disk.ts';
import { childOf } from './file-names.ts';

/** A file with a sequence number that is padded with zeros, as in `000005.ldb` and `MANIFEST-000004`. */
const NUMBERED = /\/([a-z]+[-_.])?0\d{3,}(\.[a-z]+)?$/i;

/** The text files that LevelDB and RocksDB keep beside their data. */
const BOOKKEEPING = /\/(CURRENT|IDENTITY|LOCK|LOG(\.old[.\d]*)?|OPTIONS-\d+(\.dbtmp)?|\d+\.dbtmp)$/;

/** Whether a path has the name of a segment of a log-structured store. */
export function isNumbered(path: string): boolean {
  return NUMBERED.test(path);
}

/** Whether a file belongs to a store of LevelDB or RocksDB in `directory`. */
export function isInLevelDb(disk: Disk, directory: string, path: string): boolean {
  if (!isNumbered(path) && !BOOKKEEPING.test(path)) return false;
  return disk.read(childOf(directory, 'CURRENT'), 0, 9).toString() === 'MANIFEST-';
}
