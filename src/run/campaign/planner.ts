import type { Cell } from '../../core/spec/campaign/campaign.ts';
import { positionOf, type SeedPlan, seedAt, seedCount } from '../../core/spec/campaign/seed-plan.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Seed } from '../../core/world/random.ts';
import { Trials } from '../explore/trials.ts';
import type { Chunk, RunSummary } from './chunk.ts';
import { Positions } from './positions.ts';
import { featuresOf, RepeatFilter } from './repeat-filter.ts';
import { WorkBalance } from './work-balance.ts';

/** Time that a chunk should take, ms: long enough that its transport doesn't count, short enough to share the work well. */
const CHUNK_TIME = 500;
const MAX_RUNS = 200;
/** Runs of the first chunk, before the time of a run is known. */
const FIRST_RUNS = 4;
/** Runs of a chunk whose cell ends at a failure: few, because the runs after the failure are wasted. */
const RUNS_TO_A_FAILURE = 10;

/** The share of the work that may go to runs that only repeat a finding. Some must, because a workload with one bug often has more. */
const REPEAT_SHARE = 1 / 8;

/** Beyond that share, each such run is charged to its cell this many more times. */
const REPEAT_PENALTY = 8;

/** For each of its symptoms, a cell is not charged for this many repeats, from which its `RepeatFilter` learns. */
const FREE_REPEATS = 6;

/** After this many skipped seeds, a cell has offered each of its kinds of run, and the balance of work no longer counts. */
const MAX_SKIPS = 16;

/** The estimate for a run of real servers, before any run of its cell is over. */
const USUAL_EVENTS = 50_000;

/** A cell and its progress. */
interface CellState {
  readonly cell: Cell;
  readonly id: string;
  readonly count: number;
  readonly done: Positions;
  readonly underWay: Positions;
  /** Trials of a test that is explored. Positions number them, and otherwise the seeds. */
  readonly trials: Trials | undefined;
  runs: number;
  failures: number;
  /** The simulator events of its runs. */
  events: number;
  /** The runs that only repeated a finding, and are charged for it. */
  repeats: number;
  freeRepeats: number;
  readonly symptoms: Set<string>;
  /** Only a general campaign without a last seed may skip seeds. */
  readonly filter: RepeatFilter | undefined;
  /** Total time of the runs that were timed, ms. */
  took: number;
  timed: number;
}

/**
 * Hands out the runs of a campaign in chunks. All cells advance together, so that a campaign that ends early has tested something of each.
 * Every run is handed out once, and again only if it was given back.
 */
export class Planner {
  private readonly cells: CellState[];
  private readonly byId = new Map<string, CellState>();

  /** The simulator events of all runs, and of those that only repeated a finding. */
  private readonly events = { all: 0, repeats: 0 };
  private readonly balance = new WorkBalance();
  private readonly inform: (spec: TestSpec) => TestSpec;

  /** `inform` adds what earlier runs have learned to the spec of a chunk. */
  constructor(cells: ReadonlyMap<string, Cell>, inform = (spec: TestSpec) => spec) {
    this.inform = inform;
    this.cells = [...cells].map(([id, cell]) => ({
      cell,
      id,
      count: seedCount(cell.seeds),
      done: new Positions(),
      underWay: new Positions(),
      trials: trialsOf(cell, inform),
      runs: 0,
      failures: 0,
      events: 0,
      repeats: 0,
      freeRepeats: 0,
      symptoms: new Set(),
      filter: cell.draw && !Number.isFinite(seedCount(cell.seeds)) ? new RepeatFilter() : undefined,
      took: 0,
      timed: 0,
    }));
    for (const state of this.cells) this.byId.set(state.id, state);
  }

  /**
   * Counts a run that is over, and returns the line to store; undefined if the run is no part of the campaign, or was counted before.
   * `isRepeat`: it showed only findings that were seen before.
   */
  note(line: RunSummary, took?: number, isRepeat = false): RunSummary | undefined {
    const state = this.byId.get(line.cell);
    const position = state && positionIn(state, line);
    if (state === undefined || position === undefined || !state.done.add(position)) return undefined;
    state.runs++;
    state.events += line.events;
    if (line.valid === false) state.failures++;
    this.events.all += line.events;
    if (isRepeat) this.events.repeats += line.events;
    noteRepeats(state, line, isRepeat);
    if (state.cell.kindOf) this.balance.note(state.cell.kindOf(line.seed), line.events);
    if (took !== undefined) {
      state.took += took;
      state.timed++;
    }
    const seen = state.trials?.note(position, line.seen);
    return seen === undefined ? line : { ...line, seen };
  }

  /** Upper bound of the runs that are left; infinite where seeds have no end. */
  get left(): number {
    return this.cells.reduce((sum, state) => sum + leftOf(state), 0);
  }

  /** Whether only a stop rule or the user ends the campaign. */
  get isEndless(): boolean {
    return this.cells.some(({ count }) => !Number.isFinite(count));
  }

  /** Cells that are complete: all of their runs are over, or they have found their failures. */
  get testsDone(): number {
    return this.cells.filter((state) => leftOf(state) === 0).length;
  }

  /** Whether a cell may end before its seeds do, so that the number of runs left is unknown. */
  get mayEndEarly(): boolean {
    return this.cells.some((state) => state.cell.cellFailures !== undefined && leftOf(state) > 0);
  }

  /**
   * The next chunk of at most `most` runs, of which there should be several for each of `threads` as long as there can;
   * undefined when there is nothing to hand out for now.
   */
  next(most: number, threads: number): Chunk | undefined {
    let state: CellState | undefined;
    let least = Number.POSITIVE_INFINITY;
    const repeatsTooOften = this.events.repeats > REPEAT_SHARE * this.events.all;
    for (const other of this.cells) {
      const begun = shareUsedBy(other, repeatsTooOften);
      if (begun < least && mayBegin(other)) {
        state = other;
        least = begun;
      }
    }
    if (state === undefined) return undefined;
    if (state.trials !== undefined) return nextTrial(state, state.trials);
    if (state.cell.draw !== undefined) return this.nextDrawn(state, state.cell.draw);
    const share = Math.ceil(this.left / (2 * threads));
    const seeds = this.take(state, Math.max(1, Math.min(most, share, runsAtOnce(state))));
    const { cell, id } = state;
    return { cell: id, spec: this.inform(cell.resolved.spec), seeds, untilInvalid: endsAtNextFailure(state) };
  }

  /** Takes back a chunk that is no longer under way; its runs that were not counted will be handed out again. */
  giveBack({ cell: id, seeds, trial }: Chunk): void {
    const { underWay, cell } = this.byId.get(id)!;
    if (trial !== undefined) underWay.delete(trial - 1);
    else for (const seed of seeds) underWay.delete(positionOf(cell.seeds, seed)!);
  }

  private nextDrawn(state: CellState, draw: NonNullable<Cell['draw']>): Chunk {
    const { cell, filter } = state;
    for (let skipped = 0; ; skipped++) {
      const seeds = this.take(state, 1);
      const kind = filter !== undefined && skipped < MAX_SKIPS ? cell.kindOf?.(seeds[0]!) : undefined;
      const test = kind !== undefined && this.balance.isAhead(kind) ? undefined : draw(seeds[0]!);
      if (test !== undefined && !filter?.skips(featuresOf(test)))
        return {
          cell: state.id,
          spec: this.inform(test.spec),
          seeds,
          untilInvalid: false,
          // A short campaign never returns to a cell, and a run that fails is repeated from time zero.
          skipsSnapshots: 2 * state.failures >= state.runs,
        };
      const position = positionOf(cell.seeds, seeds[0]!)!;
      state.underWay.delete(position);
      state.done.add(position);
    }
  }

  private take({ cell, count, done, underWay }: CellState, most: number): Seed[] {
    const seeds: Seed[] = [];
    for (let from = 0; seeds.length < most; ) {
      from = Positions.firstOutside([done, underWay], from);
      if (from >= count) break;
      underWay.add(from);
      seeds.push(seedAt(cell.seeds, from)!);
    }
    return seeds;
  }
}

/**
 * The cell that has used least runs next. The cells of a general campaign differ in their cost, so they share the work and not the runs.
 * If the seeds have no end, time goes to what is unknown: a cell that keeps repeating its findings gets a smaller share.
 */
function shareUsedBy(
  { cell, count, runs, repeats, underWay, events }: CellState,
  repeatsTooOften: boolean,
): number {
  const penalty = repeatsTooOften && !Number.isFinite(count) ? REPEAT_PENALTY * repeats : 0;
  const begun = (runs + underWay.size + penalty) / (cell.weight ?? 1);
  return cell.draw === undefined ? begun : (begun * (USUAL_EVENTS + events)) / (1 + runs);
}

function noteRepeats(state: CellState, { seed, causes = [] }: RunSummary, isRepeat: boolean): void {
  const { filter, cell } = state;
  if (filter === undefined) {
    state.repeats += Number(isRepeat);
    return;
  }
  const features = featuresOf(cell.draw!(seed));
  const symptoms = causes.map(({ symptom }) => symptom);
  const known = state.symptoms.size;
  for (const symptom of symptoms) state.symptoms.add(symptom);
  state.freeRepeats += FREE_REPEATS * (state.symptoms.size - known);
  if (isRepeat && state.freeRepeats > 0) state.freeRepeats--;
  else state.repeats += Number(isRepeat);
  filter.note(features, symptoms);
}

function trialsOf(
  { explored, resolved, seeds }: Cell,
  inform: (spec: TestSpec) => TestSpec,
): Trials | undefined {
  if (!explored) return undefined;
  const spec = { ...resolved.spec, seed: seedAt(seeds, 0)! };
  return new Trials({ ...resolved, spec, inform }, seedsOf(seeds), seedCount(seeds));
}

function* seedsOf(seeds: SeedPlan): Generator<Seed, never> {
  for (let position = 0; ; position++) yield seedAt(seeds, position)!;
}

/** The position of a run in its cell; undefined if it has none. */
function positionIn({ cell, trials, count }: CellState, { seed, trial }: RunSummary): number | undefined {
  if (trials === undefined) return positionOf(cell.seeds, seed);
  const isPart = trial !== undefined && trial <= count && trials.isOf(trial - 1, seed);
  return isPart ? trial - 1 : undefined;
}

function nextTrial({ id, done, underWay }: CellState, trials: Trials): Chunk {
  const position = Positions.firstOutside([done, underWay]);
  underWay.add(position);
  const spec = trials.test(position);
  return { cell: id, spec, seeds: [spec.seed], untilInvalid: false, trial: position + 1 };
}

function leftOf({ cell, count, runs, failures, trials }: CellState): number {
  const found = cell.cellFailures !== undefined && failures >= cell.cellFailures;
  if (!found) return count - runs;
  // A round that has begun is ended, so that it is the same trials that are made, however many threads there are.
  return trials?.halfway ? Math.min(count, trials.end) - runs : 0;
}

function mayBegin(state: CellState): boolean {
  const { trials, done, underWay } = state;
  if (trials !== undefined)
    return leftOf(state) > underWay.size && Positions.firstOutside([done, underWay]) < trials.end;
  // One chunk at a time, so that it is the same seeds that are tried, however many threads there are.
  if (state.cell.cellFailures !== undefined && state.underWay.size > 0) return false;
  return leftOf(state) - state.underWay.size > 0;
}

function endsAtNextFailure({ cell, failures }: CellState): boolean {
  return cell.cellFailures !== undefined && cell.cellFailures - failures === 1;
}

function runsAtOnce({ cell, took, timed }: CellState): number {
  const fits = timed === 0 ? FIRST_RUNS : Math.floor((CHUNK_TIME * timed) / took);
  const most = cell.cellFailures === undefined ? MAX_RUNS : RUNS_TO_A_FAILURE;
  return cell.cellFailures === undefined ? Math.min(most, fits) : most;
}
