import { closeSync, openSync, readFileSync, readSync, writeSync } from 'node:fs';
import { detailedRegionsOf, type Region, regionsOf } from '../../../core/runtime/regions.ts';
import { wordAt } from '../disk/elf.ts';

export const PAGE_BYTES = 4096;

const CACHED_PAGES = 256;

/** The memory of a stopped process. Like a debugger, it ignores page permissions. */
export class AddressSpace {
  private readonly tid: number;
  private readonly fd: number;

  /** `tid` is the real ID of any live thread. */
  constructor(tid: number) {
    this.tid = tid;
    this.fd = openSync(`/proc/${tid}/mem`, 'r+');
  }

  /** Reads up to the first inaccessible byte. */
  read(address: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    try {
      return bytes.subarray(0, readSync(this.fd, bytes, 0, length, address));
    } catch {
      return bytes.subarray(0, 0);
    }
  }

  write(address: number, bytes: Uint8Array): void {
    writeSync(this.fd, bytes, 0, bytes.length, address);
  }

  /** Reads 8 bytes as an address. Returns 0 if they are inaccessible. */
  word(address: number): number {
    const bytes = this.read(address, 8);
    return bytes.length === 8 ? Number(bytes.readBigUInt64LE(0)) : 0;
  }

  /** Returns a faster `word`, which caches pages. It is valid only until the process runs again. */
  wordReader(): (address: number) => number {
    const pages = new Map<number, Buffer>();
    return (address) => {
      if (address % 8 !== 0) return this.word(address);
      const offset = address % PAGE_BYTES;
      let page = pages.get(address - offset);
      if (page === undefined) {
        if (pages.size === CACHED_PAGES) pages.clear();
        pages.set(address - offset, (page = this.read(address - offset, PAGE_BYTES)));
      }
      return page.length === PAGE_BYTES ? wordAt(page, offset) : 0;
    };
  }

  /** Reads a C string of at most one page. */
  text(address: number): string {
    return this.read(address, PAGE_BYTES).toString().split('\0', 1)[0]!;
  }

  regions(): Region[] {
    return regionsOf(this.tid);
  }

  /** The start addresses of the regions that have private pages, resident or swapped. */
  changedRegions(): Set<number> {
    const changed = detailedRegionsOf(this.tid).filter(({ details }) =>
      /^(Anonymous|Swap): +[1-9]/m.test(details),
    );
    return new Set(changed.map(({ start }) => start));
  }

  /** The auxiliary vector (getauxval(3)). */
  auxiliaryVector(): Buffer {
    return readFileSync(`/proc/${this.tid}/auxv`);
  }

  close(): void {
    closeSync(this.fd);
  }
}
