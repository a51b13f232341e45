// Runs the general campaign on the versions of servers that have published bugs, and on their controls.
//   npm run bench -- known-bugs [--rows 1,4] [--budget 5m] [--starts 3] [--seed 1] [--no-control] [--focus] [--fresh]
//                               [--set development|evaluation|second-evaluation|third-evaluation|native|mutants|FILE.mjs]
//                               [--checkout DIR] [--results DIR] [--versions DIR]
// --budget is the CPU time of each campaign. --focus runs only the workload in which a row's bug shows: a smoke test, not a measurement.
// --checkout measures another built checkout of Momus.
// A control runs only if its bug was found.
// Finished campaigns are kept in --results, so an interrupted benchmark resumes with the campaign that it was running.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { parseDuration, SECOND } from '../../src/core/world/nanos.ts';
import { registry } from '../../src/run/registry.ts';
import { writeAtomically } from '../../src/store/atomic-write.ts';
import { ROOT } from '../as-user.ts';

import { EVALUATION_ROWS } from './evaluation.ts';
import { installMutant, MUTANTS, type Mutant } from './mutants.ts';
import { NATIVE_ROWS } from './native-rows.ts';
import {
  controlOutcome,
  type Failure,
  type Find,
  findIn,
  mutantOutcome,
  outcomeOf,
  type RowOutcome,
  type Search,
  unlabelledIn,
} from './outcome.ts';
import { type Data, numbered, ROWS, type Row, type Subject } from './rows.ts';
import { replayedOutput, replays, search, trialsIn } from './search.ts';
import { SECOND_EVALUATION_ROWS } from './second-evaluation.ts';
import { THIRD_EVALUATION_ROWS } from './third-evaluation.ts';
import { saveUnlabelled } from './unlabelled.ts';
import { install } from './versions.ts';

/** Distance between the first seeds of two starts. */
const SEEDS_PER_START = 1_000;

const SETS: Readonly<Record<string, readonly Row[]>> = {
  development: ROWS,
  evaluation: EVALUATION_ROWS,
  'second-evaluation': SECOND_EVALUATION_ROWS,
  'third-evaluation': THIRD_EVALUATION_ROWS,
  native: NATIVE_ROWS,
};

const { values: flags } = parseArgs({
  options: {
    set: { type: 'string', default: 'development' },
    checkout: { type: 'string', default: ROOT },
    rows: { type: 'string' },
    budget: { type: 'string', default: '5m' },
    starts: { type: 'string', default: '3' },
    seed: { type: 'string', default: '1' },
    'no-control': { type: 'boolean', default: false },
    focus: { type: 'boolean', default: false },
    fresh: { type: 'boolean', default: false },
    results: { type: 'string', default: '.momus/known-bugs' },
    versions: { type: 'string', default: '/var/tmp/versions' },
  },
});
const budget = parseDuration(flags.budget, '--budget') / SECOND;
const starts = Number(flags.starts);
if (!Number.isInteger(starts) || starts < 1) throw new Error('--starts: expected a positive whole number');
const checkout = resolve(flags.checkout);
// Release 0.3.0 named the function `build`.
const { build, buildId = build } = (await import(
  pathToFileURL(join(checkout, 'dist/src/search/campaign/build.js')).href
)) as {
  build(): string;
  buildId?(): string;
};
// Another build may find something else.
const results = resolve(flags.results, buildId());
if (flags.fresh) rmSync(results, { recursive: true, force: true });
mkdirSync(results, { recursive: true });

const searched = new Map<string, Search>();
/** The saved specs of the failures that match no bug. */
const unlabelled = new Set<string>();

console.log(`${budget} s of CPU time per campaign, ${starts} start${starts === 1 ? '' : 's'}\n`);
if (flags.set === 'mutants') await measureMutants(selected(MUTANTS));
else await measureRows(await rowsOf(flags.set));
printRates();
if (unlabelled.size > 0)
  console.log(['\nfailures that match no bug of the set:', ...unlabelled].join('\n  '));

/** The rows of a built-in set, or of a module that exports them as `DATA`. */
async function rowsOf(set: string): Promise<readonly Row[]> {
  if (Object.hasOwn(SETS, set)) return SETS[set]!;
  const { DATA } = (existsSync(set) ? await import(pathToFileURL(resolve(set)).href) : {}) as {
    readonly DATA?: readonly Data[];
  };
  if (DATA !== undefined) return numbered(DATA);
  const names = Object.keys(SETS).join(', ');
  throw new Error(`--set: expected ${names}, mutants, or a module that exports DATA, but got "${set}"`);
}

function addRow(cells: readonly (string | number)[]): void {
  console.log(`| ${cells.join(' | ')} |`);
}

function addHeader(cells: readonly string[]): void {
  addRow(cells);
  console.log(`|${'---|'.repeat(cells.length)}`);
}

function save({ store }: Search, failures: readonly Failure[]): void {
  for (const { run } of failures) unlabelled.add(saveUnlabelled(store, run, `known-bugs --set ${flags.set}`));
}

function printRates(): void {
  console.log('\n| campaign | CPU time | runs | trials at sites per CPU minute |\n|---|---|---|---|');
  for (const { store, seconds, runs } of searched.values()) {
    const rate = Math.round((60 * trialsIn(store)) / seconds);
    console.log(`| ${basename(store)} | ${Math.round(seconds)} s | ${runs} | ${rate} |`);
  }
}

async function measureRows(set: readonly Row[]): Promise<void> {
  const rows = selected(set);
  addHeader(['row', 'bug', 'version', 'result', 'starts', 'CPU time', 'anomaly', 'replay', 'control']);
  let found = 0;
  for (const row of rows) {
    const before = new Set(searched.keys());
    const cells = await measure(row, rows).catch((error: Error) => [
      `not run: ${error.message.split('\n')[0]}`,
      '',
      '',
      '',
      '',
      '',
    ]);
    if (cells[0] === 'found' && cells[4] === 'same' && !/^(fails|inconclusive)/.test(cells[5]!)) found++;
    addRow([row.number, row.bug, row.affected.version.number, ...cells]);
    const signatures = set.filter(({ system }) => system === row.system).map(({ signature }) => signature);
    for (const one of searched.values().filter(({ store }) => !before.has(store)))
      save(one, unlabelledIn(one, signatures, outputOf));
  }
  console.log(`\n${found} of ${rows.length} found and replayed, without a failing control`);
}

async function measureMutants(mutants: readonly Mutant[]): Promise<void> {
  addHeader(['row', 'server', 'omitted sync', 'result', 'starts', 'CPU time', 'anomaly', 'replay']);
  let noticed = 0;
  for (const mutant of mutants) {
    const cells = await measureMutant(mutant).catch((error: Error) => [
      `not run: ${error.message.split('\n')[0]}`,
      '',
      '',
      '',
      '',
    ]);
    if (cells[0] === 'found' && cells[4] === 'same') noticed++;
    addRow([mutant.number, mutant.server.name, mutant.sync, ...cells]);
  }
  console.log(`\n${noticed} of ${mutants.length} mutants noticed and replayed`);
}

async function measureMutant({ server, target }: Mutant): Promise<string[]> {
  const searchesWith = (omitted: string | null, isEnough: (one: Search) => boolean): Promise<Search[]> => {
    const version = installMutant(server, omitted, resolve(flags.versions));
    const args = [server.system, ...paramFlags({ ...server.subject.parameters, version })];
    return campaigns(basename(version), args, isEnough);
  };
  const unmutated = await searchesWith(null, () => false);
  const isUndocumented = (failure: Failure) =>
    failure.anomalies.some((shown) => !server.isDocumented?.(failure, shown));
  for (const one of unmutated) save(one, one.failures.filter(isUndocumented));
  const outcomeIn = (searches: Search[]) => mutantOutcome(searches, unmutated, budget, server.isDocumented);
  return cellsOf(outcomeIn(await searchesWith(target, (one) => outcomeIn([one]).finds > 0)));
}

async function measure(row: Row, rows: readonly Row[]): Promise<string[]> {
  if (!Object.hasOwn(registry.systems, row.system)) throw new Error(`there is no system ${row.system}`);
  const outcome = outcomeOf(await searchesOf(row, row.affected, rows), row.signature, budget, outputOf);
  return [...cellsOf(outcome), outcome.finds === 0 ? '' : await controlOf(row, rows)];
}

function cellsOf({ result, finds, find }: RowOutcome): string[] {
  const time = find === undefined ? `over ${budget} s` : `${Math.round(find.seconds)} s`;
  return [result, `${finds} of ${starts}`, time, find?.kind ?? '', find === undefined ? '' : replayOf(find)];
}

async function controlOf(row: Row, rows: readonly Row[]): Promise<string> {
  if (row.control === null) return 'none exists';
  if (flags['no-control']) return 'not run';
  return searchesOf(row, row.control, rows).then(
    (searches) => controlOutcome(searches, row.signature, budget, outputOf),
    (error: Error) => `not run: ${error.message.split('\n')[0]}`,
  );
}

/** The campaigns of a version, one per start. Rows with the same version and settings share them. */
async function searchesOf(row: Row, subject: Subject, rows: readonly Row[]): Promise<Search[]> {
  const key = keyOf(row, subject);
  const version = install(subject.version, resolve(flags.versions));
  const parameters = paramFlags({ ...subject.parameters, ...(version !== '' && { version }) });
  const workload = flags.focus && row.signature.workload ? ['--workload', row.signature.workload] : [];
  const isControl =
    !flags['no-control'] && rows.some((other) => other.control && keyOf(other, other.control) === key);
  const sought = rows.filter((other) => keyOf(other, other.affected) === key);
  const isEnough = (one: Search) =>
    !isControl && sought.every(({ signature }) => findIn(one, signature, budget));
  return campaigns(key, [row.system, ...workload, ...parameters], isEnough);
}

function paramFlags(parameters: Readonly<Record<string, string>>): string[] {
  return Object.entries(parameters).flatMap((pair) => ['--param', pair.join('=')]);
}

/** Runs one campaign per start, unless its result is stored under this key. */
async function campaigns(
  key: string,
  args: readonly string[],
  isEnough: (one: Search) => boolean,
): Promise<Search[]> {
  const searches: Search[] = [];
  for (let start = 0; start < starts; start++) {
    const seed = String(Number(flags.seed) + start * SEEDS_PER_START);
    const store = join(results, `${key}-${seed}`);
    let one = read<Search>(`${store}.json`);
    if (one === undefined || (one.seconds < budget && !isEnough(one))) {
      one = await search({ checkout, args: [...args, '--seed', seed], store, budget, isEnough });
      writeAtomically(`${store}.json`, JSON.stringify(one));
    }
    searches.push(one);
    searched.set(store, one);
  }
  return searches;
}

function replayOf(find: Find): string {
  const file = join(find.store, `replay-${find.run}.json`);
  const isSame = read<boolean>(file) ?? replays(checkout, find);
  writeAtomically(file, JSON.stringify(isSame));
  return isSame ? 'same' : 'differs';
}

function outputOf(store: string, run: string): string {
  const file = join(store, `output-${run}.txt`);
  if (!existsSync(file)) writeAtomically(file, replayedOutput(checkout, store, run));
  return readFileSync(file, 'utf8');
}

function keyOf({ system, signature }: Row, { version, parameters = {} }: Subject): string {
  const rest = JSON.stringify([parameters, flags.focus ? signature.workload : null]);
  return `${system}-${version.number}-${createHash('sha256').update(rest).digest('hex').slice(0, 6)}`;
}

function read<T>(file: string): T | undefined {
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as T) : undefined;
}

function selected<T>(set: readonly T[]): readonly T[] {
  const rowAt = (number: string): T => {
    const row = set[Number(number) - 1];
    if (row === undefined)
      throw new Error(`--rows: expected numbers from 1 to ${set.length}, but got "${number}"`);
    return row;
  };
  return flags.rows?.split(',').map(rowAt) ?? set;
}
