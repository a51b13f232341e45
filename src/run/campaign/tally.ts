import { BlindSpots } from '../../core/spec/blind-spots.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { RunLine } from './chunk.ts';

/** Numbers of runs, by their ends. */
export interface Counts {
  runs: number;
  valid: number;
  invalid: number;
  unknown: number;
  crashed: number;
}

/** Counts of one cell, with the number of runs for each kind of failure. */
export interface CellCounts extends Counts {
  readonly kinds: Map<string, number>;
  readonly blindSpots: BlindSpots<RunLine>;
}

/** Failures that most likely have the same cause. */
export interface DistinctFailure {
  readonly system: string;
  readonly bugs: readonly string[];
  /** The kind of anomaly, or the reason for an unknown verdict; after it the other failures of the first such run. */
  readonly kinds: readonly string[];
  readonly valid: RunLine['valid'];
  count: number;
  /** The run whose replay takes the fewest events. */
  fastest: RunLine;
}

/** Results of a campaign so far. They grow with cells and kinds of failures, and not with runs. */
export class Tally {
  readonly total = { ...noCounts(), operations: 0, faults: 0, nanos: 0 };
  /** By cell id. */
  readonly cells = new Map<string, CellCounts>();
  /** Blind spots of single runs, aggregated over all cells. Unreached states belong to their cells. */
  readonly blindSpots = new BlindSpots<RunLine>();
  private readonly distinct = new Map<string, DistinctFailure>();
  private readonly specs: ReadonlyMap<string, TestSpec>;

  private readonly splitsKinds: boolean;

  /** `specs` by cell id. `splitsKinds`: each kind of anomaly in a run is a failure of its own, since a server may have several bugs. */
  constructor(specs: ReadonlyMap<string, TestSpec>, splitsKinds = false) {
    this.splitsKinds = splitsKinds;
    this.specs = specs;
    for (const id of specs.keys())
      this.cells.set(id, { ...noCounts(), kinds: new Map(), blindSpots: new BlindSpots() });
  }

  /** Distinct failures: violations first, then the one that is replayed fastest. */
  get failures(): DistinctFailure[] {
    return [...this.distinct.values()].sort(
      (a, b) => RANK[String(a.valid)]! - RANK[String(b.valid)]! || a.fastest.events - b.fastest.events,
    );
  }

  /** Violations and crashes. */
  get failed(): number {
    return this.total.invalid + this.total.crashed;
  }

  /** Counts a run; gives its failure if it is the first of its kind. */
  add(line: RunLine): DistinctFailure | undefined {
    const { total } = this;
    count(total, line);
    const cell = this.cells.get(line.cell)!;
    count(cell, line);
    for (const kind of (line.kinds ?? []).map(withoutNumbers))
      cell.kinds.set(kind, (cell.kinds.get(kind) ?? 0) + 1);
    total.operations += line.operations;
    total.faults += line.faults;
    total.nanos += line.nanos;
    cell.blindSpots.add(line, line);
    this.blindSpots.add({ doubts: line.doubts }, line);
    if (line.valid === true) return undefined;
    const kinds = line.kinds ?? [];
    const groups = this.splitsKinds && kinds.length > 1 ? kinds.map((kind) => [kind]) : [kinds];
    return groups.map((group) => this.addFailure(line, group)).find((failure) => failure !== undefined);
  }

  private addFailure(line: RunLine, kinds: readonly string[]): DistinctFailure | undefined {
    const { system, bugs } = this.specs.get(line.cell)!;
    // Further anomalies of a run are most often consequences of the first.
    const key = JSON.stringify([system, bugs, line.valid, kinds.slice(0, 1).map(withoutNumbers)]);
    const known = this.distinct.get(key);
    if (known === undefined) {
      const failure = { system, bugs, kinds, valid: line.valid, count: 1, fastest: line };
      this.distinct.set(key, failure);
      return failure;
    }
    known.count++;
    if (isFaster(line, known.fastest)) known.fastest = line;
    return undefined;
  }
}

const RANK: Readonly<Record<string, number>> = { false: 0, crashed: 1, unknown: 2 };

/** The kind of an error message: its numbers vary from run to run. */
function withoutNumbers(kind: string): string {
  return kind.includes(' ') ? kind.replace(/\d+/g, '#') : kind;
}

function noCounts(): Counts {
  return { runs: 0, valid: 0, invalid: 0, unknown: 0, crashed: 0 };
}

function count(counts: Counts, { valid }: RunLine): void {
  counts.runs++;
  counts[valid === true ? 'valid' : valid === false ? 'invalid' : valid]++;
}

/** Whether a run is faster to replay than another. Of two that cost the same the choice must not depend on which ended first. */
function isFaster(a: RunLine, b: RunLine): boolean {
  if (a.events !== b.events) return a.events < b.events;
  return `${a.cell} ${a.seed}` < `${b.cell} ${b.seed}`;
}
