import { existsSync, realpathSync } from 'node:fs';
import type { CoverageSelection } from '../world/system.ts';
import type { CodeHits } from './hit-collector.ts';
import { ProgramHits } from './program-hits.ts';
import type { CoverageReport, UnmeasuredProgram } from './report.ts';
import { Selector } from './selection.ts';

export interface TallyOptions {
  readonly selection?: CoverageSelection | undefined;
  /** The directories of the server's other releases. */
  readonly previous: readonly string[];
  /** Called once for each program of the release under test, before its first hit. */
  readonly onProgram?: (program: ProgramHits) => void;
}

/** Adds up the hits of runs. */
export class CoverageTally {
  private readonly options: TallyOptions;
  private readonly previous: readonly string[];
  private readonly selector: Selector;
  private readonly byKey = new Map<string, ProgramHits>();
  private readonly unmeasured = new Map<string, UnmeasuredProgram>();
  /** Hits whose table has not arrived, because the batch that carries it ends later. */
  private waiting: CodeHits['hits'] = [];

  constructor(options: TallyOptions) {
    this.options = options;
    this.previous = options.previous.filter(existsSync).map((directory) => `${realpathSync(directory)}/`);
    this.selector = new Selector(options.selection);
  }

  /** The programs of the release under test. */
  get programs(): ProgramHits[] {
    return [...this.byKey.values()].filter(({ isPrevious }) => !isPrevious);
  }

  get report(): CoverageReport {
    const unmeasured = [...this.unmeasured.values()];
    // Only some runs were measured before such a program was noticed.
    const isCancelled = unmeasured.some(({ reason }) => reason === 'reads its code');
    const programs = isCancelled ? [] : [...this.byKey.values()].map(({ coverage }) => coverage);
    const unmatched = programs.length > 0 ? this.selector.unmatched : [];
    return {
      programs: programs.filter(({ functions }) => functions.length > 0),
      unmeasured,
      ...(unmatched.length > 0 && { unmatched }),
    };
  }

  /** Returns the number of new lines in the release under test. `runOf` stores the run with a seed, if it reaches a function that names no run. */
  add({ loaded, unmeasured, hits }: CodeHits, runOf?: (seed: string) => string | undefined): number {
    for (const program of unmeasured) this.unmeasured.set(`${program.reason} ${program.name}`, program);
    for (const { table, ...file } of loaded) {
      if (table !== undefined && !this.byKey.has(file.key))
        this.byKey.set(file.key, new ProgramHits(file, table, this.selector));
      const program = this.byKey.get(file.key);
      if (!program?.isPrevious || this.previous.some((directory) => file.path.startsWith(directory)))
        continue;
      program.isPrevious = false;
      this.options.onProgram?.(program);
    }
    const all = [...this.waiting, ...hits];
    this.waiting = all.filter(({ key }) => !this.byKey.has(key));
    let gained = 0;
    for (const hit of all) {
      const program = this.byKey.get(hit.key);
      if (program === undefined) continue;
      const { gain, unnamed } = program.add(hit.counters);
      if (!program.isPrevious) gained += gain;
      const run = unnamed.length > 0 && hits.includes(hit) ? runOf?.(hit.seed) : undefined;
      for (const i of unnamed) program.runs[i] = run;
    }
    return gained;
  }
}
