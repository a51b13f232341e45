import type { ByteRange, Disk } from '../disk.ts';
import { isJournal, JOURNAL_HEADER_BYTES, rolledBack } from './journal.ts';
import { HEADER_BYTES, hasMagic, isPageSize, type Pages, UnreadableError } from './pages.ts';
import { WriteAheadLog } from './wal.ts';

/** A larger database is not read, since its pages are kept in memory. */
const MAX_BYTES = 2 ** 28;

/** The offset of the header's field that is 2 in WAL mode. */
const WRITE_VERSION = 18;

/** A copy of a database in memory. After the first time, it reads only the pages that were written. */
export class DatabaseFile {
  private readonly disk: Disk;
  private readonly path: string;
  private readonly log = new WriteAheadLog();
  /** The pages of the main file. Empty if they must all be read again. */
  private pages: Buffer[] = [];
  /** The pages that were written since the last reading, by index. */
  private readonly written = new Set<number>();

  constructor(disk: Disk, path: string) {
    this.disk = disk;
    this.path = path;
  }

  /** Whether the database uses a write-ahead log. */
  get isWal(): boolean {
    const header = this.disk.read(this.path, 0, HEADER_BYTES);
    return hasMagic(header) ? header[WRITE_VERSION] === 2 : this.disk.entry(`${this.path}-shm`) !== undefined;
  }

  /** Notes a write to the main file. Without a range, any byte may change. */
  willChange(range?: ByteRange): void {
    const pageSize = this.pages[0]?.length;
    if (range === undefined || pageSize === undefined) this.pages = [];
    else {
      const end = Math.min(range.at + range.length, this.pages.length * pageSize);
      for (let index = Math.floor(range.at / pageSize); index * pageSize < end; index++)
        this.written.add(index);
    }
  }

  /** The pages as a new connection would see them, or the reason why they cannot be read. */
  committed(): Pages | UnreadableError {
    const { disk, path } = this;
    const size = disk.entry(path)?.size ?? 0;
    const [journal, log] = [`${path}-journal`, `${path}-wal`];
    if (size + (disk.entry(log)?.size ?? 0) > MAX_BYTES)
      return new UnreadableError(`it is larger than ${MAX_BYTES / 2 ** 20} MiB`);
    const header = disk.read(path, 0, HEADER_BYTES);
    // A page size of 65,536 is stored as 1.
    const pageSize = hasMagic(header) ? (header[16]! << 8) | (header[17]! << 16) : 0;
    const isUncommitted = isJournal(disk.read(journal, 0, JOURNAL_HEADER_BYTES));
    if (isPageSize(pageSize)) this.refresh(header, pageSize, Math.floor(size / pageSize));
    else this.pages = [];
    const pages = isUncommitted
      ? rolledBack(this.pages, disk.read(journal, 0, MAX_BYTES))
      : this.pages.slice();
    // The first transaction of a new database may write other pages before the header.
    if (!isPageSize(pageSize))
      return header.some((byte) => byte !== 0) ? new UnreadableError('it is encrypted or corrupt') : [];
    return this.log.applyTo(pages, (at, length) => disk.read(log, at, length));
  }

  private refresh(header: Buffer, pageSize: number, count: number): void {
    const { disk, path, written } = this;
    const [first] = this.pages;
    // A header that has changed without an event shows that another host or a fault has changed the file.
    if (first?.length !== pageSize || (!written.has(0) && !header.equals(first.subarray(0, HEADER_BYTES))))
      this.pages = [];
    const { pages } = this;
    pages.length = Math.min(pages.length, count);
    for (const index of written)
      if (index < pages.length) pages[index] = disk.read(path, index * pageSize, pageSize);
    written.clear();
    const rest = disk.read(path, pages.length * pageSize, (count - pages.length) * pageSize);
    for (let at = 0; at + pageSize <= rest.length; at += pageSize)
      pages.push(rest.subarray(at, at + pageSize));
  }
}
