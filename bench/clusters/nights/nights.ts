// Measures whether a nightly job stays green until there is a new bug; see "Nights" in bench/README.md.
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { EXIT } from '../../../src/findings/exit-codes.ts';
import type { Finding } from '../../../src/findings/finding.ts';
import { LEARNED } from '../../../src/store/learned-file.ts';
import { commandIn, linesIn } from '../../known-bugs/search.ts';
import type { Edit } from '../edit.ts';
import { newStore, rerun } from '../measure.ts';
import { prepare } from '../prepare.ts';
import { EXAMPLE, type Subject } from '../subjects.ts';
import { BUGS, type BugName, PAIRS, type Pairs, type PlantedBug, selectPairs } from './bugs.ts';
import { describeNights, type Night, type Nights, type SecondNight, tableOf } from './table.ts';

const TUTORIAL = 'tutorial';
const KNOWN = '../known.yaml';
const LATER_NIGHTS = 3;
/** The real time of a later night, s. */
const DEFAULT_BUDGET = 8;
/** The other budgets, as multiples of that time. */
const FACTOR = { first: 2, rare: 2, tutorial: 10 };
/** The distance between the first seeds of a job's nights. */
const SEED_STEP = 1_000;

export interface NightsOptions {
  readonly checkouts: readonly string[];
  /** The first seed of each trial. */
  readonly seeds: readonly number[];
  readonly budget?: number | undefined;
}

/** Runs the named pairs, or all pairs and the tutorial, and prints the results. */
export function runNights(names: readonly string[], options: NightsOptions): void {
  const { checkouts, seeds, budget = DEFAULT_BUDGET } = options;
  const words = names.length > 0 ? names : [...PAIRS.map(({ first }) => first), TUTORIAL];
  const selected = selectPairs(words.filter((word) => word !== TUTORIAL));
  const columns = checkouts.map((checkout) => {
    const [jobs, tutorial]: [Nights[], number[]] = [[], []];
    if (checkouts.length > 1) console.log(checkout);
    for (const seed of seeds) {
      for (const pairs of selected) {
        const job = new NightlyJob(checkout, pairs.first, seed);
        jobs.push(measurePairs(job, pairs, budget));
        console.log(`${describeNights(jobs.at(-1)!)}\n    stores: ${job.directory}`);
      }
      if (!words.includes(TUTORIAL)) continue;
      const job = new NightlyJob(checkout, TUTORIAL, seed);
      job.install(EXAMPLE, []);
      tutorial.push(job.run('first', 0, FACTOR.tutorial * budget, []).newFindings);
      console.log(`${TUTORIAL}: findings: ${tutorial.at(-1)}\n    stores: ${job.directory}`);
    }
    return { checkout, jobs, tutorial };
  });
  console.log(`\n${tableOf(columns)}`);
}

function measurePairs(job: NightlyJob, { first, seconds, subject }: Pairs, budget: number): Nights {
  const plant = (...bugs: BugName[]) =>
    job.install(
      subject,
      bugs.flatMap((bug) => BUGS[bug].edits),
    );
  const budgetFor = (bug: BugName) => budget * ((BUGS[bug] as PlantedBug).isRare ? FACTOR.rare : 1);
  plant(first);
  const nights = Array.from({ length: 1 + LATER_NIGHTS }, (_, i) =>
    job.run(`night-${i + 1}`, i, budgetFor(first) * (i === 0 ? FACTOR.first : 1), ['--update-known', KNOWN]),
  );
  const entries = job.entries();
  const secondNights = seconds.map((bug): SecondNight => {
    // A pair has the same seeds, whichever other pairs are selected.
    const number = nights.length + Object.keys(BUGS).indexOf(bug);
    plant(first, bug);
    const night = job.run(bug, number, budgetFor(bug), ['--known', KNOWN]);
    const failures = job.failuresOf(bug);
    const stored = failures.filter((run) => run !== undefined);
    plant(first);
    if (stored.some((run) => job.replay(bug, run) === true)) return { ...night, bug, struck: 'needed' };
    // Both bugs may have struck in one run.
    plant(bug);
    if (stored.some((run) => job.replay(bug, run) === false)) return { ...night, bug, struck: 'sufficient' };
    if (stored.length === failures.length) return { ...night, bug };
    // The store may omit a failure that the campaign takes for a repeat, and a hidden bug looks just like that.
    const alone = job.run(`${bug}-alone`, number, budgetFor(bug), []);
    return { ...night, bug, ...(alone.failures > 0 && { struck: 'alone' }) };
  });
  return { bug: first, nights, entries, secondNights };
}

/** A project with a known-findings file. Its server is replaced in place, because an entry names the module's path. */
class NightlyJob {
  readonly directory: string;
  private readonly checkout: string;
  private readonly seed: number;
  private readonly server: string;
  private module = '';

  constructor(checkout: string, name: string, seed: number) {
    this.checkout = checkout;
    this.seed = seed;
    this.directory = newStore(`nights-${name}`);
    this.server = join(this.directory, 'server');
  }

  install(subject: Subject, edits: readonly Edit[]): void {
    rmSync(this.server, { recursive: true, force: true });
    cpSync(prepare(this.checkout, subject, edits), this.server, { recursive: true, verbatimSymlinks: true });
    this.module = `./${subject.module}`;
  }

  /** Runs a campaign with a new store of this name. Throws if it is rejected or crashes. */
  run(name: string, number: number, seconds: number, flags: readonly string[]): Night {
    const store = join(this.directory, name);
    // Later nights need not measure the failover time again.
    const measured = join(this.directory, 'night-1', LEARNED, 'failover');
    if (existsSync(measured)) cpSync(measured, join(store, LEARNED, 'failover'), { recursive: true });
    const seed = this.seed + number * SEED_STEP;
    const fixed = `--seed ${seed} --budget ${seconds}s --threads 1 --no-report --json`.split(' ');
    const { status, stdout, stderr } = spawnSync(
      process.execPath,
      [commandIn(this.checkout), 'campaign', this.module, ...fixed, '--store', store, ...flags],
      { cwd: this.server, encoding: 'utf8', maxBuffer: 2 ** 28, stdio: ['ignore', 'pipe', 'pipe'] },
    );
    if (status === null || status > EXIT.unknown)
      throw new Error(`the campaign in ${store} failed: ${stderr}`);
    const lines = stdout.split('\n').slice(0, -1);
    const findings = lines.flatMap((line) => (JSON.parse(line) as { failure?: Finding }).failure ?? []);
    return {
      runs: linesIn(store).filter(({ origin }) => !origin).length,
      failures: this.failuresOf(name).length,
      newFindings: findings.filter((one) => one.status === 'new' || one.isUndecided).length,
    };
  }

  /** The IDs of a night's failing runs, with undefined for each run that is not in the store. */
  failuresOf(name: string): (string | undefined)[] {
    const store = join(this.directory, name);
    return linesIn(store)
      .filter(({ valid, origin }) => valid === false && !origin)
      .map(({ run }) => (run !== undefined && existsSync(join(store, 'runs', run)) ? run : undefined));
  }

  /** The validity of a stored run on the installed server. */
  replay(name: string, run: string): unknown {
    return rerun(this.checkout, this.server, join(this.directory, name), run);
  }

  entries(): number {
    return readFileSync(join(this.server, KNOWN), 'utf8').match(/^ *- id:/gm)?.length ?? 0;
  }
}
