// `npm run bench -- interleave [ROW ...]`: searches the applications in found/applications and the correct controls with `--interleave`,
// and counts the findings by the classes in each application's package.json. A row is an application, a control, `controls`, `patterns`
// for the score of the catalogue in bench/patterns, or a measure of efficiency.ts. `--beside CHECKOUT` also measures the last two in
// another built checkout.
import { basename, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { ROOT } from '../as-user.ts';
import { readVariants } from '../patterns/catalogue.ts';
import { DEFAULT_LIMIT, type Judged, judge } from '../patterns/judge.ts';
import { printScore } from '../patterns/score.ts';
import { MEASURES, measureEfficiency } from './efficiency.ts';
import { type Search, search } from './search.ts';
import { printHeader, printMachine, printRow } from './table.ts';

// These modules are plain JavaScript without type declarations.
const load = (file: string) => import(pathToFileURL(join(ROOT, 'found', file)).href);
const { applicationNames, bugsOf, classOf, findingsIn } = await load('applications.mjs');
const { environmentOf, manifestOf, versionOf } = await load('environment.mjs');
const { linkMomus } = await load('link.mjs');

const CLASSES = ['bug', 'harmless', 'false', 'unclassified'] as const;

/** Correct services, as tests of `test/search/interleave/project`. Each seed runs all trials of the test. */
const CONTROLS: Readonly<Record<string, { file: string; test: string; seeds: number }>> = {
  shop: { file: 'shop.test.mjs', test: 'fixed', seeds: 2 },
  'file-counter': { file: 'counter.test.mjs', test: 'conflict', seeds: 35 },
  'redis-counter': { file: 'counter.test.mjs', test: 'atomic steps', seeds: 8 },
};

interface Row {
  readonly title: string;
  readonly isControl: boolean;
  readonly searches: readonly Search[];
  /** The class of each distinct finding. */
  readonly findings: ReadonlyMap<string, (typeof CLASSES)[number]>;
  /** The number of confirmed bugs that the findings show. One bug can cause several findings. */
  readonly bugs: number;
}

async function searchApplication(name: string): Promise<Row> {
  const manifest = manifestOf(name);
  const variables = await environmentOf(name);
  const searches: Search[] = [];
  for (const [file, limit] of Object.entries(manifest.trials))
    searches.push(await search([file, `--interleave=${limit}`], join(ROOT, 'found', name), variables));
  const findings = new Map(findingsOf(searches).map((finding) => [finding, classOf(finding, manifest)]));
  const bugs = (bugsOf(name) as { findings: string[] }[]).filter((bug) =>
    bug.findings.some((finding) => findings.has(finding)),
  ).length;
  return { title: `${versionOf(manifest)} (${manifest.stack})`, isControl: false, searches, findings, bugs };
}

async function searchControl(name: string): Promise<Row> {
  const { file, test, seeds } = CONTROLS[name]!;
  const args = [file, '-t', test, '--interleave=1000', '--runs', String(seeds)];
  const searches = [await search(args, join(ROOT, 'test/search/interleave/project'))];
  const findings = new Map(findingsOf(searches).map((finding) => [finding, 'unclassified' as const]));
  return { title: `control: ${name}, ${seeds} seeds`, isControl: true, searches, findings, bugs: 0 };
}

function findingsOf(searches: readonly Search[]): string[] {
  return searches.flatMap(({ records }) => records.flatMap((record) => findingsIn(record)));
}

function total(rows: readonly Row[], field: 'interleavings' | 'interruptions' | 'seconds'): number {
  return rows.flatMap(({ searches }) => searches).reduce((sum, one) => sum + one[field], 0);
}

function countFindings(rows: readonly Row[], wanted?: (typeof CLASSES)[number]): number {
  const classes = rows.flatMap(({ findings }) => [...findings.values()]);
  return classes.filter((one) => wanted === undefined || one === wanted).length;
}

function printSummary(rows: readonly Row[]): void {
  const [applications, controls] = [
    rows.filter((row) => !row.isControl),
    rows.filter((row) => row.isControl),
  ];
  const share = (name: (typeof CLASSES)[number]) =>
    `${countFindings(applications, name)} of ${countFindings(applications)}`;
  printHeader(['measure', 'result']);
  if (applications.length > 0) {
    const bugs = applications.reduce((sum, row) => sum + row.bugs, 0);
    const affected = applications.filter((row) => row.bugs > 0).length;
    const confirmed = `${bugs}, in ${affected} of ${applications.length} applications`;
    printRow(['confirmed bugs that matter', confirmed]);
    printRow(['findings that are real but harmless', share('harmless')]);
    printRow(['findings that a serial, fault-free run can also produce', share('false')]);
  }
  const trials = total(controls, 'interleavings') + total(controls, 'interruptions');
  if (controls.length > 0)
    printRow(['findings on correct controls', `${countFindings(controls)} in ${trials} trials`]);
  const betterAuth = applications.filter(({ title }) => title.startsWith('Better Auth'));
  if (betterAuth.length > 0)
    printRow(['CPU time of ten requests to Better Auth', `${total(betterAuth, 'seconds').toFixed(0)} s`]);
}

const ROWS = new Map<string, () => Promise<Row>>([
  ...(applicationNames() as string[]).map((name) => [basename(name), () => searchApplication(name)] as const),
  ...Object.keys(CONTROLS).map((name) => [name, () => searchControl(name)] as const),
]);

async function measureRows(names: Iterable<string>): Promise<void> {
  linkMomus();
  printHeader([
    'test',
    'interleavings',
    'interruptions',
    ...CLASSES.map((name) => `findings: ${name}`),
    'CPU time',
  ]);
  const rows: Row[] = [];
  for (const name of names) {
    const row = await ROWS.get(name)!();
    rows.push(row);
    printRow([
      row.title,
      total([row], 'interleavings'),
      total([row], 'interruptions'),
      ...CLASSES.map((one) => countFindings([row], one)),
      `${total([row], 'seconds').toFixed(0)} s`,
    ]);
  }
  printSummary(rows);
  for (const { title, findings } of rows)
    for (const [finding, name] of findings)
      if (name === 'unclassified') console.log(`\nunclassified in ${title}: ${finding}`);
}

async function measurePatterns(root: string): Promise<void> {
  const results: Judged[] = [];
  for (const variant of readVariants()) results.push(await judge(variant, DEFAULT_LIMIT, root));
  if (root !== ROOT) console.log(`\n${root}:`);
  printScore(results);
}

const { values, positionals } = parseArgs({
  options: { beside: { type: 'string' } },
  allowPositionals: true,
});
const words = positionals.flatMap((word) => (word === 'controls' ? Object.keys(CONTROLS) : [word]));
const all = [...ROWS.keys(), ...MEASURES.keys(), 'patterns'];
if (words.some((word) => !all.includes(word))) {
  console.error(
    `usage: npm run bench -- interleave [--beside CHECKOUT] [${[...all, 'controls'].join('|')} ...]`,
  );
  process.exit(64);
}
const names = [...new Set(words.length > 0 ? words : all)];
const roots = [ROOT, ...(values.beside === undefined ? [] : [resolve(values.beside)])];
const [rows, measures] = [ROWS, MEASURES].map((table) => names.filter((name) => table.has(name)));
printMachine();
if (measures!.length > 0) await measureEfficiency(measures!, roots);
if (rows!.length > 0) await measureRows(rows!);
if (names.includes('patterns')) for (const root of roots) await measurePatterns(root);
