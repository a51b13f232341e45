import { firstIndex } from '../../../../core/binary-search.ts';
import type { CodeSpan, CompiledFunction, InlinedCall, SourceFunction } from '../compiled-function.ts';
import type { AddressRange } from '../frame-ranges.ts';
import type { Instance } from './instances.ts';
import type { Row } from './line-table.ts';

/** The parts of a unit that attribute code to the source. */
export interface UnitSources {
  /** GCC records the start of a statement even outside the ranges of the inlined function that it is in. */
  readonly isGcc: boolean;
  pathOf(file: number): string;
  sourceOf(instance: Instance, guessFile: () => string): SourceFunction;
}

/** Combines a function's inlined calls with its rows, which are sorted by address. */
export function compile(
  instances: readonly Instance[],
  ranges: readonly AddressRange[],
  rows: readonly Row[],
  unit: UnitSources,
): CompiledFunction {
  const owners = innermostInstances(instances, rows);
  const sources = new Map<Instance, SourceFunction>();
  let files: Map<Instance, string> | undefined;
  const spans: CodeSpan[] = [];
  const inlined: InlinedCall[] = [];
  const add = ({ start, end }: AddressRange, source: SourceFunction, line: number): void => {
    for (const range of ranges)
      if (start >= range.start && start < range.end && end <= range.end)
        spans.push({ start, end, function: source, line });
  };
  for (const instance of instances) {
    const guessFile = (): string => (files ??= guessFiles(instances, rows, owners, unit)).get(instance) ?? '';
    const source = unit.sourceOf(instance, guessFile);
    sources.set(instance, source);
    const caller = instance.caller && sources.get(instance.caller)!;
    // A line that consists of an inlined call has no row.
    const callLine = unit.pathOf(instance.callFile) === caller?.file ? instance.callLine : 0;
    // Every path through an inlined call passes its entry, but only GCC records that.
    const hasEntry = unit.isGcc && instance.entry !== null;
    if (caller !== null) inlined.push([caller, source, { line: hasEntry ? 0 : callLine }]);
    for (const range of caller === null ? ranges : placesOf(instance)) {
      add(range, source, source.line);
      if (caller !== null) add(range, caller, callLine);
    }
  }
  const byFile = Map.groupBy(new Set(sources.values()), ({ file }) => file);
  // Other rows may be those of hoisted instructions. They count only for a line without a statement, as in GCC's templates.
  const statements = new Map<string, Set<number>>();
  for (const { isStatement, file, line } of rows)
    if (isStatement) statements.getOrInsertComputed(file, () => new Set()).add(line);
  for (const [index, row] of rows.entries()) {
    if (row.line === 0 || (!row.isStatement && statements.get(row.file)?.has(row.line))) continue;
    let owner: Instance | null = owners[index]!;
    while (owner !== null && sources.get(owner)!.file !== row.file) owner = owner.caller;
    const active = owner && sources.get(owner)!;
    const source = unit.isGcc ? enclosingFunction(row.line, active, byFile.get(row.file) ?? []) : active;
    if (source !== null) add(row, source, row.line);
  }
  return { source: sources.get(instances[0]!)!, ranges, spans, inlined };
}

/** Returns the code of an inlined call. If the optimizer has left none, its entry still shows that it has run. */
function placesOf({ ranges, entry }: Instance): readonly AddressRange[] {
  const code = ranges.filter(({ start, end }) => start < end);
  if (entry === null) return code.length > 0 ? code : ranges;
  return code.some(({ start, end }) => entry >= start && entry < end)
    ? code
    : [...code, { start: entry, end: entry }];
}

function innermostInstances(instances: readonly Instance[], rows: readonly Row[]): Instance[] {
  const owners = new Array<Instance>(rows.length).fill(instances[0]!);
  for (const instance of instances) {
    if (instance.caller === null) continue;
    for (const { start, end } of instance.ranges) {
      const first = firstIndex(0, rows.length, (i) => rows[i]!.start >= start);
      for (let i = first; i < rows.length && rows[i]!.start < end; i++) owners[i] = instance;
    }
  }
  return owners;
}

/** With only line tables, a function has no file. Its own instructions and the calls that it makes have one. */
function guessFiles(
  instances: readonly Instance[],
  rows: readonly Row[],
  owners: readonly Instance[],
  unit: UnitSources,
): Map<Instance, string> {
  const files = new Map<Instance, string>();
  for (const [index, { start, end, file, line }] of rows.entries())
    if (line > 0 && start < end) files.getOrInsert(owners[index]!, file);
  for (const { caller, callFile } of instances.toReversed())
    if (caller !== null && callFile >= 0) files.set(caller, unit.pathOf(callFile));
  return files;
}

/** Returns the function that begins last before a line, unless that is a lambda within the function at the row's address. */
function enclosingFunction(
  line: number,
  active: SourceFunction | null,
  inFile: readonly SourceFunction[],
): SourceFunction | null {
  let best = active !== null && active.line <= line ? active : null;
  for (const each of inFile) {
    if (each.line > line || each.line <= (best?.line ?? 0)) continue;
    if (active === null || !each.name.startsWith(`${active.name}::`)) best = each;
  }
  // GCC records no line for a lambda.
  const isInLambda = active?.line === 0 && active.name.startsWith(`${best?.name}::`);
  return isInLambda ? active : (best ?? active);
}
