// Measures how soon a search finds known bugs, and how its cost grows. All times are CPU times of the process tree, unless they say otherwise.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT } from '../as-user.ts';
import { printHeader, printRow } from './table.ts';
import { type Announced, type Watched, type WatchOptions, watchSearch } from './watch-search.ts';

// This module is plain JavaScript without type declarations.
const { environmentOf, manifestOf } = await import(pathToFileURL(join(ROOT, 'found/environment.mjs')).href);

const PUBLISHED = join(ROOT, 'bench/interleave/published');
const BETTER_AUTH = 'applications/better-auth';

/** The CPU time that the search of a published bug may take, in s. */
const BUDGET = 180;

/** A limit that no plan reaches. */
const UNLIMITED = '--interleave=5000';

const ONE_WORKER = ['--threads', '1'];

/** A published bug, with patterns for the title and the verdict of a finding that shows it. */
interface PublishedBug {
  readonly link: string;
  readonly title: string;
  readonly verdict?: string;
}

/** The rows of one measure for one checkout. */
type Cells = readonly (readonly [measure: string, result: string])[];

const seconds = (time: number | undefined) => (time === undefined ? 'not reached' : `${time.toFixed(0)} s`);

async function published(name: string, root: string): Promise<Cells> {
  const cwd = join(PUBLISHED, name);
  const manifest = JSON.parse(readFileSync(join(cwd, 'package.json'), 'utf8'));
  const bugs: readonly PublishedBug[] = manifest.bugs;
  const shows = ({ title, verdict = '' }: PublishedBug, finding: Announced) =>
    new RegExp(title).test(finding.title) &&
    new RegExp(verdict).test(finding.verdict) &&
    finding.seconds <= BUDGET;
  const timesIn = ({ findings }: Watched) =>
    bugs.map((bug) => findings.find((one) => shows(bug, one))?.seconds);
  const file = readdirSync(cwd).find((one) => one.endsWith('.test.mjs'))!;
  const watched = await watchSearch([file, UNLIMITED, ...ONE_WORKER], {
    ...{ root, cwd, variables: await environmentOf(`../bench/interleave/published/${name}`) },
    until: (soFar) => soFar.seconds > BUDGET || !timesIn(soFar).includes(undefined),
  });
  const hasSearched =
    watched.findings.length > 0 || watched.seconds > BUDGET || watched.output.includes('tried ');
  const miss = hasSearched ? 'missed' : `not run${manifest.needs ? `; it needs ${manifest.needs}` : ''}`;
  return timesIn(watched).map((time, i) => [
    `${manifest.program}: time until ${bugs[i]!.link.split('/').slice(3, 5).join('/')}#${bugs[i]!.link.split('/').at(-1)} is reported`,
    time === undefined ? miss : seconds(time),
  ]);
}

async function searchBetterAuth(
  root: string,
  flags: readonly string[],
  until?: WatchOptions['until'],
): Promise<Watched> {
  const variables = await environmentOf(BETTER_AUTH);
  const cwd = join(ROOT, 'found', BETTER_AUTH);
  return watchSearch(['better-auth.test.mjs', ...flags], { root, cwd, variables, ...(until && { until }) });
}

/** This checkout searches until its plan is complete. Another may have no plan, so it performs its default search. */
async function betterAuth(root: string): Promise<Cells> {
  const watched =
    root === ROOT
      ? await searchBetterAuth(root, [UNLIMITED, ...ONE_WORKER], ({ plan }) => plan !== undefined)
      : await searchBetterAuth(root, ['--interleave', ...ONE_WORKER]);
  const times = Object.values<{ findings: string[] }>(manifestOf(BETTER_AUTH).bugs).map(
    ({ findings }) => watched.findings.find(({ title }) => findings.includes(title))?.seconds,
  );
  return [
    ['Better Auth: time until its four bugs are reported', seconds(latest(times))],
    [
      'Better Auth: the complete plan',
      root === ROOT ? seconds(watched.plan) : `its default search takes ${seconds(watched.seconds)}`,
    ],
  ];
}

/** A service that starts slowly, with a duplicate `tree_id` in django-mptt and a lost PATCH in Django REST framework. */
async function django(root: string): Promise<Cells> {
  const bugs = [/^race: .*POST \/categories/, /^race: .*PATCH \/products/];
  const timeOf = (announced: Watched['suspects']) =>
    latest(bugs.map((bug) => announced.find(({ title }) => bug.test(title))?.seconds));
  const { suspects, findings } = await watchSearch(['shop.test.mjs', '--interleave', ...ONE_WORKER], {
    root,
    cwd: join(ROOT, 'bench/interleave/django'),
    until: (soFar) => timeOf(soFar.findings) !== undefined,
  });
  return [
    ['Django: time until both bugs are announced', seconds(timeOf([...suspects, ...findings]))],
    ['Django: time until both bugs are confirmed and stored', seconds(timeOf(findings))],
  ];
}

/** The first operation of each kind that writes. This checkout, which is measured first, races them before its first interruption. */
let writingOperations: number[] | undefined;

async function breadth(root: string): Promise<Cells> {
  const racesIn = ({ trials }: Watched) => trials.filter((trial) => trial.with === trial.operation);
  const timeOf = (watched: Watched) =>
    writingOperations &&
    latest(
      writingOperations.map(
        (number) => racesIn(watched).find(({ operation }) => operation === number)?.seconds,
      ),
    );
  const watched = await searchBetterAuth(root, ['--interleave', ...ONE_WORKER], (soFar) => {
    if (soFar.trials.some((trial) => trial.with === undefined))
      writingOperations ??= racesIn(soFar).map(({ operation }) => operation);
    return timeOf(soFar) !== undefined;
  });
  const kinds = new Set(writingOperations).size;
  return [
    [
      `Better Auth: time until its ${kinds} kinds of writing operation have been raced`,
      seconds(timeOf(watched)),
    ],
  ];
}

function latest(times: readonly (number | undefined)[]): number | undefined {
  return times.includes(undefined) ? undefined : Math.max(...(times as number[]));
}

async function workers(root: string): Promise<Cells> {
  const one = await searchBetterAuth(root, ['--interleave', ...ONE_WORKER]);
  const two = await searchBetterAuth(root, ['--interleave', '--threads', '2']);
  const [first, second] = [one, two].map(({ findings }) => findings.map(({ title }) => title).join());
  const speedup = `${(one.elapsed / two.elapsed).toFixed(2)} times as fast (${seconds(one.elapsed)}, ${seconds(two.elapsed)})`;
  return [
    [
      'Better Auth: two workers against one, elapsed',
      `${speedup}${first === second ? '' : '; the findings differ'}`,
    ],
  ];
}

async function longTest(root: string): Promise<Cells> {
  const search = (requests: number) =>
    watchSearch(['shop.test.mjs', '--interleave', ...ONE_WORKER], {
      ...{ root, cwd: join(ROOT, 'bench/interleave/long-test'), variables: { REQUESTS: String(requests) } },
      measuresMemory: true,
    });
  const describe = ({ output, megabytes, seconds: time }: Watched) =>
    `${/(\d+) interleavings?/.exec(output)?.[1]} interleavings and ${/(\d+) interruptions?/.exec(output)?.[1]} interruptions, ${seconds(time)}, ${megabytes.toFixed(0)} MB`;
  const cells: [string, string][] = [];
  for (const requests of [30, 300]) {
    const watched = await search(requests);
    const plan = watched.output.includes('completed the plan') ? 'complete' : 'incomplete';
    cells.push([
      `the default search of a test of ${requests} requests`,
      `${describe(watched)}; the plan is ${plan}`,
    ]);
  }
  return cells;
}

/** The measures by the names of their rows. Each receives the checkout to measure. */
export const MEASURES: ReadonlyMap<string, (root: string) => Promise<Cells>> = new Map([
  ...readdirSync(PUBLISHED).map((name) => [name, (root: string) => published(name, root)] as const),
  ['time-to-bugs', betterAuth],
  ['django', django],
  ['breadth', breadth],
  ['workers', workers],
  ['long-test', longTest],
]);

/** Prints a table with a column for each checkout. */
export async function measureEfficiency(names: readonly string[], roots: readonly string[]): Promise<void> {
  printHeader(['measure', ...roots.map((root) => (root === ROOT ? 'this checkout' : root))]);
  for (const name of names) {
    const columns: Cells[] = [];
    for (const root of roots) columns.push(await MEASURES.get(name)!(root));
    for (const [i, [measure]] of columns[0]!.entries())
      printRow([measure, ...columns.map((cells) => cells[i]![1])]);
  }
}
