// Checks that saved regressions stay red under harmless edits; see "Regressions" in bench/README.md.
//   npm run bench -- regress [HALF|MUTANT ...] [--edits 10] [--budget 5m] [--directed] [--restart]

import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { FailureRate } from '../../src/core/spec/past-failure.ts';
import type { SuiteCase } from '../../src/report/formats/suite-case.ts';
import { adoptOrphans } from '../../src/worlds/traced/trace/subreaper.ts';
import { ofChildren, ROOT, reapOrphans } from '../as-user.ts';
import { runDirected } from '../clusters/directed.ts';
import type { Edit } from '../clusters/edit.ts';
import { measure, newStore } from '../clusters/measure.ts';
import { CACHE, prepare } from '../clusters/prepare.ts';
import type { Row } from '../clusters/sets.ts';
import { commandIn } from '../known-bugs/search.ts';
import { harmlessEdits } from './edits.ts';
import { selectMutants } from './mutants.ts';
import { type Result, readResults, storeResults, summarize } from './results.ts';

/** The first seeds of the campaigns for a mutant that has no directed test. */
const SEEDS = [1, 1001, 2001];

type Outcome = Omit<Result, 'mutant' | 'step'>;

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      edits: { type: 'string', default: '10' },
      budget: { type: 'string', default: '5m' },
      directed: { type: 'boolean', default: false },
      restart: { type: 'boolean' },
    },
  });
  if (!/^(\d|10)$/.test(values.edits)) throw new Error('--edits must be between 0 and 10');
  adoptOrphans();
  for (const row of selectMutants(positionals)) {
    const { name, subject, mutant } = row;
    const isDone = (step: string): boolean =>
      readResults().some((one) => one.mutant === name && one.step === step);
    const record = (step: string, outcome: Outcome): void => {
      storeResults([...readResults(), { mutant: name, step, ...outcome }]);
      console.log(`${name}, ${step}: ${outcome.result} after ${outcome.seconds} s; ${outcome.detail}`);
    };
    if (values.restart || !isDone('save') || !existsSync(directoryOf(row))) {
      storeResults(readResults().filter((one) => one.mutant !== name));
      rmSync(directoryOf(row), { recursive: true, force: true });
      record('save', await save(row, values.budget, values.directed));
    }
    if (!existsSync(directoryOf(row))) continue;
    for (const [step, edits] of harmlessEdits(subject).slice(0, Number(values.edits)))
      if (!isDone(step)) record(step, regress(row, [...mutant!.edits, ...edits]));
    if (!isDone('fix')) record('fix', regress(row, []));
  }
  console.log(`\n${summarize(readResults())}`);
}

function directoryOf({ name }: Row): string {
  return join(CACHE, 'regressions', name);
}

/** Finds a failing run with the general campaign, or else with the mutant's directed test. */
async function findRun(
  row: Row,
  prefersDirected: boolean,
): Promise<{ store: string; run: string; origin: string } | undefined> {
  const hasDirected = row.mutant!.directed !== undefined;
  for (const seed of hasDirected ? SEEDS.slice(0, prefersDirected ? 0 : 1) : SEEDS) {
    const { store, find, runs } = await measure(row, ROOT, seed);
    reapOrphans();
    if (find) return { store, run: find.run, origin: `run ${runs} of the campaign from seed ${seed}` };
  }
  if (!hasDirected) return undefined;
  const { store, judged } = runDirected(row.mutant!, ROOT, 1);
  const find = judged.find(({ rejected }) => rejected === undefined);
  return find && { store, run: find.run, origin: 'directed test' };
}

async function save(row: Row, budget: string, prefersDirected: boolean): Promise<Outcome> {
  const found = await findRun(row, prefersDirected);
  if (found === undefined) return { result: 'not found', runs: '', seconds: '0', detail: 'no run to save' };
  const args = ['save', found.run, directoryOf(row), '--budget', budget, '--store', found.store];
  const { output, seconds } = momus<{ file: string; rate?: FailureRate }>(row, row.mutant!.edits, args);
  const lines = readFileSync(output.file, 'utf8').trimEnd().split('\n').length;
  const { failed = 0, runs = 0 } = output.rate ?? {};
  const detail = `${found.origin}; budget ${budget}; fails in ${failed} of ${runs}; ${lines} lines`;
  return { result: 'saved', runs: String(runs), seconds, detail };
}

function regress(row: Row, edits: readonly Edit[]): Outcome {
  const args = ['regress', directoryOf(row), '--store', newStore(row.name)];
  const { output, seconds } = momus<SuiteCase>(row, edits, args);
  return { result: colourOf(output), runs: String(output.runs ?? ''), seconds, detail: output.found };
}

/** Only the blind spot about the confidence excuses a pass, and only the saved bug counts as red. */
function colourOf({ state, isSavedBug, blindSpotNames = [] }: SuiteCase): string {
  if (state === 'failed') return isSavedBug ? 'red' : 'other violation';
  if (state !== 'passed') return state;
  return blindSpotNames.includes('low-confidence') ? 'green with a blind spot' : 'green';
}

/** Runs a command on one thread, in a build of the subject with these edits. */
function momus<Output>(
  { subject }: Row,
  edits: readonly Edit[],
  args: readonly string[],
): { output: Output; seconds: string } {
  const cwd = prepare(ROOT, subject, edits);
  reapOrphans();
  const before = ofChildren();
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [commandIn(ROOT), ...args, '--threads', '1', '--json'],
    { cwd, encoding: 'utf8' },
  );
  reapOrphans();
  if (stdout === '') throw new Error(`momus ${args[0]} in ${cwd} failed: ${stderr}`);
  return { output: JSON.parse(stdout) as Output, seconds: (ofChildren() - before).toFixed(0) };
}

await main().catch((error: Error) => {
  console.error(error.message);
  process.exitCode = 1;
});
