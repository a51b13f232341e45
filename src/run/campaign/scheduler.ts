import type { Cell } from '../../core/spec/campaign/campaign.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { CellRuns } from './cell-runs.ts';
import type { Chunk, RunSummary } from './chunk.ts';
import { NATIVE, testsReplication } from './general/kinds.ts';

/** A run that only repeats findings costs this many times as much. Its pair still gets runs, because a test with one bug often has more. */
const REPEAT_COST = 4;

/** The share of a cluster's work that goes to its replication protocol. */
const REPLICATION_SHARE = 1 / 2;

/** The share of the remaining work that goes to native runs. */
const NATIVE_SHARE = 1 / 3;

/** The charges of a group, a cell, a kind of run, or a pair of a cell and a kind, in simulator events. */
class Account {
  weight: number;
  cost = 0;
  /** The number of runs in progress. */
  running = 0;

  constructor(weight = 0) {
    this.weight = weight;
  }

  usage(averageCost: number): number {
    return (this.cost + this.running * averageCost) / this.weight;
  }
}

/** Each group of kinds has its own share of the campaign's work. Ties go to the earlier group. */
const GROUPS = ['native', 'replication', 'other'] as const;

type Group = (typeof GROUPS)[number];

/** A cell and one of its kinds of run. A cell of a campaign file has a single kind. */
interface Pair {
  readonly cell: CellRuns;
  readonly kind: string;
  /** The accounts of the pair, of its cell within its group, and of its kind in all cells. */
  readonly accounts: readonly Account[];
  group: Group;
}

/**
 * Chooses the next run of a campaign: the next seed of the pair whose three accounts have the lowest total usage. In a long campaign,
 * each pair gets work in proportion to its weight. A short campaign has fewer runs than pairs, and the accounts of the cells and
 * kinds spread those runs. This order applies within a group. The group that has had the least of its share comes next.
 */
export class Scheduler {
  /** By cell ID. */
  private readonly cells = new Map<string, CellRuns>();
  private readonly pairs: Pair[] = [];
  /** The runs that were charged by their events. They define the average run. */
  private readonly measured = { runs: 0, cost: 0 };
  /** The runs in virtual time whose duration is known. They convert the time of native runs to events. */
  private readonly timed = { events: 0, duration: 0 };
  /** Native batches that have ended before any such run, with their time. They still count as running. */
  private readonly unconverted: (readonly [pair: Pair, time: number])[] = [];
  private readonly totals: Readonly<Record<Group, Account>>;
  /** The symptoms that native runs have shown. */
  private readonly nativeSymptoms = new Set<string>();

  /** `withTriedSites` adds the trials of earlier runs at sites to the spec of a chunk. */
  constructor(cells: ReadonlyMap<string, Cell>, withTriedSites = (spec: TestSpec) => spec) {
    const kindAccounts = new Map<string, Account>();
    for (const [id, declared] of cells) {
      const cell = new CellRuns(id, declared, withTriedSites);
      const cellAccounts = { replication: new Account(), other: new Account() };
      this.cells.set(id, cell);
      for (const [kind, share] of cell.kinds) {
        kindAccounts.set(kind, kindAccounts.get(kind) ?? new Account());
        const group = testsReplication(kind) ? 'replication' : 'other';
        const accounts = [new Account(), cellAccounts[group], kindAccounts.get(kind)!];
        for (const account of accounts) account.weight += share * (declared.weight ?? 1);
        this.pairs.push({
          cell,
          kind,
          accounts,
          group: kind === NATIVE && !startsSlowly(declared) ? 'native' : group,
        });
      }
    }
    this.totals = groupAccounts([...cells.values()]);
  }

  /**
   * Returns a chunk of at most `maxRuns` seeds of one pair, or undefined if no run can begin now. In a general campaign, a chunk is
   * a single run. Each run is charged as an average run until the chunk is released. Ties go to the earlier pair.
   */
  next(maxRuns: number, threads: number): Chunk | undefined {
    const { average } = this;
    const groups = GROUPS.filter((group) => this.totals[group].weight > 0).sort(
      (a, b) => this.totals[a].usage(average) - this.totals[b].usage(average),
    );
    let best: Pair | undefined;
    for (const group of groups) best ??= this.leastUsed(group, average);
    if (best === undefined) return undefined;
    // Towards the end, chunks get smaller, so that each thread still gets several.
    const chunk = best.cell.take(best.kind, Math.min(maxRuns, Math.ceil(this.left / (2 * threads))));
    this.addRunning(best, chunk.seeds.length);
    return chunk;
  }

  /** Removes the provisional charge of a chunk that has finished or failed. Any of its runs that was not recorded is handed out again. */
  release(chunk: Chunk): void {
    const cell = this.cells.get(chunk.cell)!;
    cell.release(chunk);
    this.addRunning(this.pairOf(cell, chunk.seeds[0]!), -chunk.seeds.length);
  }

  /**
   * Charges a finished run, and returns the summary to store. Returns undefined if the run is not part of the campaign, or was already
   * recorded. `duration` is in ms. `isRepeat` means that the run has failed, but has shown nothing new.
   */
  record(summary: RunSummary, duration?: number, isRepeat = false): RunSummary | undefined {
    const cell = this.cells.get(summary.cell);
    const stored = cell?.record(summary, duration);
    if (cell === undefined || stored === undefined) return undefined;
    const { seed, native } = summary;
    const pair = this.pairOf(cell, seed);
    if (native?.unavailable !== undefined) this.regroup(pair, 'other');
    const nativeTime = this.nativeTimeOf(summary, duration);
    if (nativeTime > 0) {
      this.unconverted.push([pair, nativeTime]);
      this.addRunning(pair, 1);
    } else this.charge(pair, this.costOf(cell, summary, duration), isRepeat ? REPEAT_COST : 1);
    for (const [batch, time] of this.timed.duration > 0 ? this.unconverted.splice(0) : []) {
      this.addRunning(batch, -1);
      this.charge(batch, (time * this.timed.events) / this.timed.duration, 1);
    }
    return stored;
  }

  /** An upper bound of the runs that are left; infinite if the seeds have no end. */
  get left(): number {
    return [...this.cells.values()].reduce((sum, { left }) => sum + left, 0);
  }

  /** The number of cells that have made all their runs, or have found their failures. */
  get testsDone(): number {
    return [...this.cells.values()].filter(({ left }) => left === 0).length;
  }

  /** Whether a cell may end before its seeds do, so that the number of runs left is unknown. */
  get mayEndEarly(): boolean {
    return [...this.cells.values()].some(({ mayEndEarly }) => mayEndEarly);
  }

  private get average(): number {
    return this.measured.runs === 0 ? 1 : this.measured.cost / this.measured.runs;
  }

  /** The tests of a campaign file get equal numbers of runs or trials. A run that has crashed reports no events. */
  private costOf(cell: CellRuns, { events, trials = 1 }: RunSummary, duration = 0): number {
    if (!cell.isGeneral || events === 0) return trials * this.average;
    this.measured.runs++;
    this.measured.cost += events;
    if (duration > 0) this.timed.events += events;
    this.timed.duration += duration;
    return events;
  }

  /** In ms. Shrinking and reproducing a new violation is free, so that one bug does not delay the search for the next. */
  private nativeTimeOf({ valid, native }: RunSummary, duration = 0): number {
    if (native === undefined || native.unavailable !== undefined) return 0;
    const { counts, failure } = native;
    if (valid !== false || failure === undefined || this.nativeSymptoms.has(failure.key))
      return Math.max(duration, counts.cpuTime + counts.shrinkTime);
    this.nativeSymptoms.add(failure.key);
    return counts.cpuTime;
  }

  /** `factor` applies only within the group. */
  private charge(pair: Pair, cost: number, factor: number): void {
    for (const account of accountsOf(pair)) account.cost += factor * cost;
    this.totals[pair.group].cost += cost;
  }

  private addRunning(pair: Pair, runs: number): void {
    for (const account of [...accountsOf(pair), this.totals[pair.group]]) account.running += runs;
  }

  private regroup(pair: Pair, group: Group): void {
    const { running } = pair.accounts[0]!;
    this.addRunning(pair, -running);
    pair.group = group;
    this.addRunning(pair, running);
  }

  private leastUsed(group: Group, average: number): Pair | undefined {
    let best: Pair | undefined;
    let lowest = Number.POSITIVE_INFINITY;
    for (const pair of this.pairs) {
      if (pair.group !== group) continue;
      // Half of the coming run is counted, so that a short campaign does not spend its few runs on the pairs of low weight.
      const ahead = group === 'replication' ? average / 2 / pair.accounts[0]!.weight : 0;
      const usage = accountsOf(pair).reduce((sum, account) => sum + account.usage(average), ahead);
      if (usage < lowest && pair.cell.mayBegin(pair.kind)) [best, lowest] = [pair, usage];
    }
    return best;
  }

  private pairOf(cell: CellRuns, seed: RunSummary['seed']): Pair {
    const kind = cell.kindOf(seed);
    return this.pairs.find((pair) => pair.cell === cell && pair.kind === kind)!;
  }
}

function groupAccounts(cells: readonly Cell[]): Record<Group, Account> {
  const weightOf = (some: readonly Cell[]) => some.reduce((sum, { weight = 1 }) => sum + weight, 0);
  const clusters = cells.filter(({ kinds }) => [...(kinds?.keys() ?? [])].some(testsReplication));
  const replication = (REPLICATION_SHARE * weightOf(clusters)) / weightOf(cells);
  const native = cells.some((cell) => cell.kinds?.has(NATIVE) && !startsSlowly(cell)) ? NATIVE_SHARE : 0;
  return {
    native: new Account((1 - replication) * native),
    replication: new Account(replication),
    other: new Account((1 - replication) * (1 - native)),
  };
}

/** Native runs have no snapshots, so they gain little if the servers start slowly. They are then a kind like any other. */
function startsSlowly({ resolved }: Cell): boolean {
  return resolved.kind === 'system' && resolved.system.slowStart === true;
}

function accountsOf({ accounts, group }: Pair): readonly Account[] {
  return group === 'native' ? accounts.slice(0, 1) : accounts;
}
