// Runs the general campaign on mutants of replicated systems; see "Clusters" in bench/README.md.
//   npm run bench -- clusters [SET|MUTANT ...] [--seed 1] [--budget 2m] [--jobs 1] [--beside DIR] [--checkout DIR]
//                             [--trials N] [--until BUGS] [--series] [--reuse] [--prepare | --directed]
//   npm run bench -- clusters nights [PAIR ...] [--seed 1] [--budget 8s] [--trials 1] [--beside DIR] [--checkout DIR]
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs, promisify } from 'node:util';
import { parseDuration, SECOND } from '../../src/core/world/nanos.ts';
import { ROOT } from '../as-user.ts';
import { commandIn } from '../known-bugs/search.ts';
import { saveUnlabelled } from '../known-bugs/unlabelled.ts';
import { runDirected } from './directed.ts';
import type { Measurement } from './measure.ts';
import { runNights } from './nights/nights.ts';
import { CACHE, prepare, upgradeArguments } from './prepare.ts';
import { untriagedIn } from './real/results.ts';
import { type Row, selectRows, trialsOf } from './sets.ts';
import { describeJudgement, describeResult, type Result, summarize } from './summary.ts';

const JOB = fileURLToPath(new URL('./job.js', import.meta.url));

/** The distance between the first seeds of a row's trials, so that they share no runs. */
const SEED_STEP = 100_000;

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      seed: { type: 'string', default: '1' },
      trials: { type: 'string' },
      budget: { type: 'string' },
      until: { type: 'string' },
      jobs: { type: 'string', default: '1' },
      checkout: { type: 'string', default: ROOT },
      beside: { type: 'string' },
      series: { type: 'boolean' },
      reuse: { type: 'boolean' },
      directed: { type: 'boolean' },
      prepare: { type: 'boolean' },
    },
  });
  const checkouts = [values.checkout, values.beside ?? []].flat().map((path) => resolve(path));
  for (const checkout of checkouts)
    if (!existsSync(commandIn(checkout))) throw new Error(`${checkout} is not a checkout of Momus`);
  if (!/^\d+$/.test(values.seed)) throw new Error('--seed must be a whole number');
  if (!/^[1-9]\d*$/.test(values.trials ?? '1')) throw new Error('--trials must be a positive whole number');
  const cores = allowedCores();
  if (!/^[1-9]\d*$/.test(values.jobs) || Number(values.jobs) > cores.length)
    throw new Error(`--jobs must be between 1 and ${cores.length}, the number of cores`);
  const budget = values.budget === undefined ? undefined : parseDuration(values.budget, '--budget') / SECOND;
  if (positionals[0] === 'nights') {
    if (values.jobs !== '1' || values.reuse || values.directed || values.prepare)
      throw new Error('nights does not support --jobs, --reuse, --directed or --prepare');
    const seeds = Array.from(
      { length: Number(values.trials ?? 1) },
      (_, i) => Number(values.seed) + i * SEED_STEP,
    );
    return runNights(positionals.slice(1), { checkouts, seeds, budget });
  }
  const jobs = selectRows(positionals).flatMap((row) =>
    checkouts.map(
      (checkout): Job => ({
        row: { ...row, budget: budget ?? row.budget, until: values.until },
        checkout,
        seed: Number(values.seed),
        isInSeries: values.series === true,
        label: checkouts.length > 1 ? `${row.name} (${checkout})` : row.name,
      }),
    ),
  );
  for (const { row, checkout, label } of jobs) {
    prepare(checkout, row.subject);
    const directory = prepare(checkout, row.subject, row.mutant?.edits);
    const args = [join(directory, row.subject.module), ...upgradeArguments(checkout, row.subject)];
    if (values.prepare) console.log(`${label}\t${args.join(' ')}`);
  }
  if (values.prepare) return;
  if (values.directed) return verify(jobs);
  const trials = jobs
    .flatMap((job) =>
      Array.from({ length: Number(values.trials ?? trialsOf(job.row)) }, (_, i) => ({
        ...job,
        seed: job.seed + i * SEED_STEP,
        // With `--reuse`, a series and separate campaigns thus share their first campaign.
        isInSeries: job.isInSeries && i > 0,
      })),
    )
    .sort((a, b) => a.seed - b.seed);
  const results = await runJobs(trials, cores.slice(-Number(values.jobs)), values.reuse === true);
  console.log(`\n${summarize(results, checkouts)}`);
  if (results.length < trials.length)
    throw new Error(
      `the table omits ${trials.length - results.length} of ${trials.length} campaigns, which ended with an error`,
    );
}

interface Job {
  readonly row: Row;
  readonly checkout: string;
  readonly seed: number;
  readonly label: string;
  /** Whether its campaign begins with the `learned` directory of the row's previous trial. */
  readonly isInSeries: boolean;
}

/** Runs the directed tests instead of campaigns. Throws unless each exposes its mutant. */
function verify(jobs: readonly Job[]): void {
  const directed = jobs.filter(({ row }) => row.mutant?.directed);
  if (directed.length === 0)
    throw new Error('only the sets raft, held-out, combined and operations have directed runs');
  let verified = 0;
  for (const { row, checkout, seed, label } of directed) {
    const { store, judged } = runDirected(row.mutant!, checkout, seed);
    const isVerified = judged.some(({ rejected }) => rejected === undefined);
    if (isVerified) verified++;
    console.log(
      [
        `${label}: ${isVerified ? 'verified' : 'not verified'}`,
        ...judged.map(describeJudgement),
        `store: ${store}`,
      ].join('\n    '),
    );
  }
  const total = `${verified} of ${directed.length} directed runs fail with the mutation and pass without it`;
  if (verified < directed.length) throw new Error(total);
  console.log(total);
}

/** Runs one job at a time on each core. Returns the results in the order of the jobs. */
async function runJobs(jobs: readonly Job[], cores: readonly number[], reuses: boolean): Promise<Result[]> {
  const results = new Map<Job, Result>();
  const queue = jobs.values();
  /** The store of each row's latest trial. */
  const stores = new Map<string, Promise<string | undefined>>();
  const work = async (core: number): Promise<void> => {
    for (const job of queue) {
      const { row, checkout, seed, label, isInSeries } = job;
      const [previous, own] = [stores.get(label), Promise.withResolvers<string | undefined>()];
      stores.set(label, own.promise);
      const args = [
        '-c',
        core,
        process.execPath,
        JOB,
        row.name,
        checkout,
        seed,
        row.budget,
        row.until ?? '',
        (isInSeries && (await previous)) || '',
      ].map(String);
      try {
        const file = measurementFile(job);
        if (!reuses || !existsSync(file))
          writeFileSync(file, (await promisify(execFile)('taskset', args)).stdout);
        const result = { ...(JSON.parse(readFileSync(file, 'utf8')) as Measurement), row, checkout, seed };
        results.set(job, result);
        console.log(`${label}: ${describeResult(result)}`);
        for (const { run } of [...result.others, ...untriagedIn(result)])
          console.log(`    saved ${saveUnlabelled(result.store!, run, `clusters ${row.name}`)}`);
      } catch (error) {
        console.error(`${label}: ${(error as Error).message}`);
      }
      own.resolve(results.get(job)?.store);
    }
  };
  await Promise.all(cores.map(work));
  return jobs.flatMap((job) => results.get(job) ?? []);
}

/** The file that keeps a job's measurement for `--reuse`. Each build of a checkout has its own files. */
function measurementFile({ row, checkout, seed, isInSeries }: Job): string {
  const built = statSync(join(checkout, 'dist/.built')).mtimeMs;
  const directory = join(CACHE, 'measurements', `${basename(checkout)}-${Math.round(built)}`);
  mkdirSync(directory, { recursive: true });
  return join(
    directory,
    `${row.name}-${row.budget}-${seed}${isInSeries ? '-series' : ''}${encodeURIComponent(row.until ?? '')}.json`,
  );
}

function allowedCores(): number[] {
  const ranges = /^Cpus_allowed_list:\s*(.*)/m.exec(readFileSync('/proc/self/status', 'utf8'))![1]!;
  return ranges.split(',').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number);
    return Array.from({ length: last - first + 1 }, (_, i) => first + i);
  });
}

await main().catch((error: Error) => {
  console.error(error.message);
  process.exitCode = 1;
});
