import { lowerBound } from '../../../core/binary-search.ts';
import type { ProgramTable } from '../../../core/code-coverage/program-table.ts';
import { mix } from '../../../core/coverage/feature-hash.ts';
import type { Decoded, Decoder } from '../processors/processor.ts';
import type { CompiledFunction } from '../symbols/compiled-function.ts';
import { basicBlocks, type Listing } from './basic-blocks.ts';
import { type Entry, FunctionEntries } from './function-entries.ts';
import type { Scope } from './scope.ts';
import { Uint32List } from './uint32-list.ts';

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

/** Collects the compiled functions of a program, and derives its table and its probes. */
export class ProbeBuilder {
  private readonly entries: FunctionEntries;
  private readonly offsets = new Uint32List();
  private readonly firsts = new Uint32List();
  private readonly counters = new Uint32List();

  constructor(scope: Scope) {
    this.entries = new FunctionEntries(scope);
  }

  add(compiled: CompiledFunction, code: CodeSegment): void {
    const { entries } = this;
    const own = entries.of(compiled.source);
    const spans = compiled.spans.filter((span) => entries.of(span.function) !== null);
    if (own === null && spans.length === 0) return;
    if (own !== null) entries.byAddress.set(compiled.ranges[0]!.start, own);
    const { address } = code;
    const ranges = compiled.ranges.map(({ start, end }) => ({ start: start - address, end: end - address }));
    const lineStarts = new Set(compiled.spans.map(({ start }) => start - address));
    const listing = basicBlocks(code.decoder, ranges, lineStarts);
    const calleesOfLine = this.addInlinedCalls(compiled, own);
    if (listing === null) {
      // The entry is an instruction in any case, and stands for all functions in the code.
      const all = new Set([own, ...spans.map((span) => entries.of(span.function))]);
      const counters = [...all].flatMap((entry) => (entry === null ? [] : entries.counterOf(entry, 0)));
      this.addProbe(code.at + ranges[0]!.start, counters);
      return;
    }
    const { positions, blocks } = listing;
    const blockOf = new Uint32Array(positions.length);
    for (const [i, { first }] of blocks.entries()) blockOf.fill(i, first, blocks[i + 1]?.first);
    const counters = blocks.map((): number[] => []);
    const owners = new Array<Entry | null>(positions.length).fill(null);
    /** Adds a line, and its function, to the blocks from `first` to `last`. */
    const count = (first: number, last: number, entry: Entry, line: number): void => {
      let [ofLine, ofFunction] = [-1, -1];
      for (let block = first; block <= last; block++) {
        if (blocks[block]!.mayBeData) continue;
        if (ofLine < 0) [ofLine, ofFunction] = [entries.counterOf(entry, line), entries.counterOf(entry, 0)];
        const added = counters[block]!;
        if (!added.includes(ofFunction)) added.push(ofFunction);
        if (!added.includes(ofLine)) added.push(ofLine);
      }
    };
    const entryBlock = blockOf[lowerBound(positions, ranges[0]!.start)]!;
    if (own !== null) count(entryBlock, entryBlock, own, 0);
    for (const { start, end, line, function: owner } of spans) {
      const entry = entries.of(owner)!;
      const from = lowerBound(positions, start - address);
      if (positions[from] !== start - address) continue;
      const to = lowerBound(positions, end - address, from);
      const [first, last] = [blockOf[from]!, blockOf[Math.max(from, to - 1)]!];
      count(first, last, entry, line);
      const callees = calleesOfLine.get(entry)?.get(line);
      if (callees !== undefined) for (const callee of callees) count(first, last, callee, callee.source.line);
      for (let i = from; i < to && !entry.hasCall; i++) entry.hasCall = isCall(listing, i);
      if (line > 0) for (let i = from; i < to; i++) owners[i] ??= entry;
    }
    for (const [i, { first }] of blocks.entries())
      if (counters[i]!.length > 0) this.addProbe(code.at + positions[first]!, counters[i]!);
    attribute(listing, owners, own, code);
  }

  /** Returns null if there is nothing to measure. */
  finish(): { readonly table: ProgramTable; readonly probes: Probes } | null {
    const { table, renumbered, counterCount } = this.entries.finish();
    if (counterCount === 0) return null;
    const added = {
      offsets: this.offsets.values,
      firsts: this.firsts.values,
      counters: this.counters.values,
    };
    const order = added.offsets.map((_, i) => i).sort((a, b) => added.offsets[a]! - added.offsets[b]!);
    const [offsets, firsts] = [new Uint32Array(order.length), new Uint32Array(order.length + 1)];
    const counters = new Uint32Array(added.counters.length);
    let [count, length] = [0, 0];
    for (const i of order) {
      const end = added.firsts[i + 1] ?? added.counters.length;
      for (let k = added.firsts[i]!; k < end; k++) {
        const counter = renumbered[added.counters[k]!]!;
        // Probes with the same offset are merged, since the linker may fold identical functions.
        if (count === 0 || offsets[count - 1] !== added.offsets[i]) offsets[count++] = added.offsets[i]!;
        counters[length++] = counter;
        firsts[count] = length;
      }
    }
    const sorted = { offsets: offsets.slice(0, count), firsts: firsts.slice(0, count + 1) };
    return { table, probes: { ...sorted, counters: counters.slice(0, length), counterCount } };
  }

  /** Returns the callees that count as run when the line of their call has run, by caller and line. */
  private addInlinedCalls(
    { inlined }: CompiledFunction,
    own: Entry | null,
  ): Map<Entry, Map<number, Set<Entry>>> {
    const calleesOfLine = new Map<Entry, Map<number, Set<Entry>>>();
    for (const [from, to, lossy] of inlined) {
      const [caller, callee] = [this.entries.of(from), this.entries.of(to)];
      if (callee === null) continue;
      (caller ?? own)?.inlined.add(callee);
      if (lossy !== undefined) this.entries.optimizedFiles.add(to.file);
      if (caller !== null && lossy?.line)
        calleesOfLine
          .getOrInsertComputed(caller, () => new Map())
          .getOrInsertComputed(lossy.line, () => new Set())
          .add(callee);
    }
    return calleesOfLine;
  }

  private addProbe(offset: number, counters: readonly number[]): void {
    this.offsets.push(offset);
    this.firsts.push(this.counters.length);
    for (const counter of counters) this.counters.push(counter);
  }
}

/** Includes tail calls. */
function isCall({ positions, instructions }: Listing, index: number): boolean {
  const { flow, target } = instructions[index]!;
  if (flow === 'call' || flow === 'indirect') return true;
  return target !== undefined && positions[lowerBound(positions, target)] !== target;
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
