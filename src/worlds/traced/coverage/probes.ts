import { lowerBound } from '../../../core/binary-search.ts';
import { firstCounters, type ProgramTable } from '../../../core/code-coverage/program-table.ts';
import { mix } from '../../../core/coverage/feature-hash.ts';
import type { Decoded, Decoder } from '../processors/processor.ts';
import type { CompiledFunction, SourceFunction } from '../symbols/compiled-function.ts';
import { basicBlocks, type Listing } from './basic-blocks.ts';
import type { Description, Scope } from './scope.ts';

/** The places for breakpoints in a file, and what a hit at each shows. */
export interface Probes {
  /** The file offset of each probe, in ascending order. */
  readonly offsets: Uint32Array;
  /** The counters of probe `i` are those from `firsts[i]` up to `firsts[i + 1]`. */
  readonly firsts: Uint32Array;
  readonly counters: Uint32Array;
  readonly counterCount: number;
}

/** An executable segment of a file. */
export interface CodeSegment {
  readonly address: number;
  /** Its offset in the file. */
  readonly at: number;
  readonly bytes: Buffer;
  readonly decoder: Decoder;
}

/** A function of the source, as far as it has been seen. Its counters have temporary numbers. */
interface Entry {
  readonly source: SourceFunction;
  readonly description: Description;
  /** By line; 0 stands for the function itself. */
  readonly counters: Map<number, number>;
  readonly inlined: Set<Entry>;
  readonly calledAddresses: Set<number>;
  /** The hashes of its own copies, and of the inlined ones, which also change with their callers. */
  readonly digests: [own: number, inlined: number];
}

/** Collects the compiled functions of a program, and derives its table and its probes. */
export class ProbeBuilder {
  private readonly scope: Scope;
  private readonly entries = new Map<string, Entry>();
  private readonly entryOfSource = new WeakMap<SourceFunction, Entry | null>();
  private readonly entryAtAddress = new Map<number, Entry>();
  private readonly offsets: number[] = [];
  private readonly firsts: number[] = [];
  private readonly counters: number[] = [];
  private counterCount = 0;

  constructor(scope: Scope) {
    this.scope = scope;
  }

  get isEmpty(): boolean {
    return this.offsets.length === 0;
  }

  add({ source, ranges: linked, spans: all, inlined }: CompiledFunction, code: CodeSegment): void {
    const own = this.entryOf(source);
    const spans = all.filter((span) => this.entryOf(span.function) !== null);
    if (own === null && spans.length === 0) return;
    if (own !== null) this.entryAtAddress.set(linked[0]!.start, own);
    for (const [caller, callee] of inlined) {
      const to = this.entryOf(callee);
      if (to !== null) (this.entryOf(caller) ?? own)?.inlined.add(to);
    }
    const { address } = code;
    const ranges = linked.map(({ start, end }) => ({ start: start - address, end: end - address }));
    const listing = basicBlocks(code.decoder, ranges, new Set(all.map(({ start }) => start - address)));
    // The entry is an instruction in any case.
    if (listing === null)
      return void (own && this.addProbe(code.at + ranges[0]!.start, [this.counterOf(own, 0)]));
    const { positions, blocks } = listing;
    const blockOf = new Uint32Array(positions.length);
    for (const [i, { first }] of blocks.entries()) blockOf.fill(i, first, blocks[i + 1]?.first);
    const counters = blocks.map((): number[] => []);
    const owners = new Array<Entry | null>(positions.length).fill(null);
    const count = (block: number, entry: Entry, line: number) => {
      if (blocks[block]!.mayBeData) return;
      const counter = this.counterOf(entry, line);
      if (!counters[block]!.includes(counter)) counters[block]!.push(counter);
    };
    if (own !== null) count(blockOf[lowerBound(positions, ranges[0]!.start)]!, own, 0);
    for (const { start, end, line, function: owner } of spans) {
      const entry = this.entryOf(owner)!;
      const from = lowerBound(positions, start - address);
      if (positions[from] !== start - address) continue;
      const to = lowerBound(positions, end - address, from);
      for (let block = blockOf[from]!; block <= blockOf[Math.max(from, to - 1)]!; block++) {
        count(block, entry, 0);
        count(block, entry, line);
      }
      if (line > 0) for (let i = from; i < to; i++) owners[i] ??= entry;
    }
    for (const [i, { first }] of blocks.entries())
      if (counters[i]!.length > 0) this.addProbe(code.at + positions[first]!, counters[i]!);
    attribute(listing, owners, own, code);
  }

  finish(): { readonly table: ProgramTable; readonly probes: Probes } {
    const entries = [...this.entries.values()].filter(({ counters }) => counters.size > 0);
    const indexOf = new Map(entries.map((entry, i) => [entry, i]));
    const functions = entries.map(
      ({ source, description, counters, inlined, calledAddresses, digests }, i) => {
        const lines = [...counters.keys()].filter((line) => line > 0).sort((a, b) => a - b);
        const callees = [...inlined, ...calledAddresses.values().map((at) => this.entryAtAddress.get(at)!)];
        const calls = [...new Set(callees.map((callee) => indexOf.get(callee) ?? i))].filter(
          (to) => to !== i,
        );
        const line = source.line || (lines[0] ?? 0);
        return { ...description, file: source.file, line, lines, calls, digest: digests[0] || digests[1] };
      },
    );
    const first = firstCounters(functions);
    const renumbered = new Uint32Array(this.counterCount);
    for (const [i, { counters }] of entries.entries())
      for (const [k, line] of [0, ...functions[i]!.lines].entries())
        renumbered[counters.get(line)!] = first[i]! + k;
    const unit = functions.some(({ lines }) => lines.length > 0) ? 'lines' : 'functions';
    return { table: { unit, functions }, probes: this.sortedProbes(renumbered) };
  }

  /** Merges probes with the same offset, since the linker may fold identical functions. */
  private sortedProbes(renumbered: Uint32Array): Probes {
    const order = Uint32Array.from(this.offsets.keys()).sort((a, b) => this.offsets[a]! - this.offsets[b]!);
    const [offsets, firsts] = [new Uint32Array(order.length), new Uint32Array(order.length + 1)];
    const counters = new Uint32Array(this.counters.length);
    let [count, length] = [0, 0];
    for (const i of order) {
      if (count === 0 || offsets[count - 1] !== this.offsets[i]) offsets[count++] = this.offsets[i]!;
      const end = this.firsts[i + 1] ?? this.counters.length;
      for (let k = this.firsts[i]!; k < end; k++) counters[length++] = renumbered[this.counters[k]!]!;
      firsts[count] = length;
    }
    const { counterCount } = this;
    return { offsets: offsets.slice(0, count), firsts: firsts.slice(0, count + 1), counters, counterCount };
  }

  private addProbe(offset: number, counters: readonly number[]): void {
    this.offsets.push(offset);
    this.firsts.push(this.counters.length);
    for (const counter of counters) this.counters.push(counter);
  }

  private counterOf({ counters }: Entry, line: number): number {
    let counter = counters.get(line);
    if (counter === undefined) counters.set(line, (counter = this.counterCount++));
    return counter;
  }

  private entryOf(source: SourceFunction): Entry | null {
    let entry = this.entryOfSource.get(source);
    if (entry !== undefined) return entry;
    const description = this.scope(source);
    entry =
      description &&
      this.entries.getOrInsertComputed(`${source.file}:${source.line} ${source.name}`, () => ({
        source,
        description,
        counters: new Map(),
        inlined: new Set(),
        calledAddresses: new Set(),
        digests: [0, 0],
      }));
    this.entryOfSource.set(source, entry);
    return entry;
  }
}

/** Adds each instruction to the digest and the calls of the function to which it belongs. */
function attribute(
  { positions, instructions }: Listing,
  owners: readonly (Entry | null)[],
  own: Entry | null,
  { address, bytes }: CodeSegment,
): void {
  for (const [i, instruction] of instructions.entries()) {
    const owner = owners[i] ?? own;
    if (owner === null) continue;
    const referenced = instruction.target ?? instruction.constant;
    const isLocal =
      referenced === undefined || (referenced >= positions[0]! && referenced <= positions.at(-1)!);
    if (!isLocal) owner.calledAddresses.add(address + referenced);
    const slot = owner === own ? 0 : 1;
    owner.digests[slot] = (owner.digests[slot] + hashOf(instruction, bytes, positions[i]!)) | 0;
  }
}

/** Leaves out an operand that is a distance to other code or data. */
function hashOf({ length, target, constant }: Decoded, bytes: Buffer, at: number): number {
  const end =
    target === undefined && constant === undefined ? length : length === 4 ? 0 : length === 6 ? 2 : 1;
  let hash = length;
  for (let i = 0; i < end; i++) hash = mix(hash, bytes[at + i]!);
  return hash;
}
