import { lowerBound } from '../../../core/binary-search.ts';
import { PAGE_BYTES } from '../debug/address-space.ts';
import { withElfTables } from '../disk/elf.ts';
import { PROCESSOR } from '../processors/this-processor.ts';
import type { AddressRange } from '../symbols/frame-ranges.ts';
import type { AnalysedProgram } from './analysis-cache.ts';
import type { Probes } from './probes.ts';

const BREAKPOINT = PROCESSOR.instructions.breakpoint.bytes;

/** One build of a program during a measurement: what has run, and which breakpoints a new process still needs. Positions are file offsets. */
export class MeasuredProgram {
  readonly key: string;
  private readonly probes: Probes;
  private readonly isHit: Uint8Array;
  /** The position of `code`. */
  private readonly origin: number;
  /** The file's pages with probes, with a breakpoint at each probe in `pending`. */
  private readonly code: Buffer;
  /** The bytes that the breakpoints replace, in the order of the probes. */
  private readonly originals: Buffer;
  private pending: Uint32Array;
  /** The runs of pages with pending probes; undefined after a new hit. */
  private pages: AddressRange[] | undefined;

  constructor(path: string, { key, probes }: AnalysedProgram) {
    const { offsets } = probes;
    this.key = key;
    this.probes = probes;
    this.isHit = new Uint8Array(probes.counterCount);
    this.origin = pageOf(offsets[0]!);
    const part = { at: this.origin, length: pageOf(offsets.at(-1)!) + PAGE_BYTES - this.origin };
    this.code = withElfTables(path, ({ read }) => read(part))!;
    this.originals = Buffer.alloc(offsets.length * BREAKPOINT.length);
    for (let probe = 0; probe < offsets.length; probe++)
      for (let i = 0; i < BREAKPOINT.length; i++) {
        const at = offsets[probe]! - this.origin + i;
        this.originals[probe * BREAKPOINT.length + i] = this.code[at]!;
        this.code[at] = BREAKPOINT[i]!;
      }
    this.pending = Uint32Array.from(offsets.keys());
  }

  /** The indexes of the probes from position `start` up to `end`. */
  probesIn(start: number, end: number): AddressRange {
    const { offsets } = this.probes;
    return { start: lowerBound(offsets, start), end: lowerBound(offsets, end) };
  }

  positionOf(probe: number): number {
    return this.probes.offsets[probe]!;
  }

  originalOf(probe: number): Buffer {
    return this.originals.subarray(probe * BREAKPOINT.length, (probe + 1) * BREAKPOINT.length);
  }

  /** Whether a hit at a probe would show anything new. Other copies of its lines may have run. */
  isNeeded(probe: number): boolean {
    const { firsts, counters } = this.probes;
    for (let i = firsts[probe]!; i < firsts[probe + 1]!; i++) if (this.isHit[counters[i]!] === 0) return true;
    return false;
  }

  /** Returns the counters of a probe that had not been hit. */
  hit(probe: number): number[] {
    const { firsts, counters } = this.probes;
    const fresh = [...counters.subarray(firsts[probe], firsts[probe + 1])].filter((one) => !this.isHit[one]);
    this.count(fresh);
    return fresh;
  }

  count(counters: readonly number[]): void {
    for (const counter of counters) {
      if (this.isHit[counter] === 0) this.pages = undefined;
      this.isHit[counter] = 1;
    }
  }

  /** The code with its breakpoints, as far as it has any between two positions. */
  *patchesIn(from: number, to: number): Iterable<readonly [position: number, bytes: Buffer]> {
    this.pages ??= this.update();
    for (const pages of this.pages) {
      const [start, end] = [Math.max(from, pages.start), Math.min(to, pages.end)];
      if (start < end) yield [start, this.code.subarray(start - this.origin, end - this.origin)];
    }
  }

  /** Removes the breakpoints that are no longer needed. */
  private update(): AddressRange[] {
    const pages: { start: number; end: number }[] = [];
    this.pending = this.pending.filter((probe) => {
      const position = this.positionOf(probe);
      if (!this.isNeeded(probe)) return void this.code.set(this.originalOf(probe), position - this.origin);
      const [page, last] = [pageOf(position), pages.at(-1)];
      if (last !== undefined && page <= last.end) last.end = page + PAGE_BYTES;
      else pages.push({ start: page, end: page + PAGE_BYTES });
      return true;
    });
    return pages;
  }
}

export function pageOf(position: number): number {
  return position - (position % PAGE_BYTES);
}
