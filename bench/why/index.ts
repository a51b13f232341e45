import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { parseArgs } from 'node:util';
import { RunPool } from '../../src/run/pool/run-pool.ts';
import { CAUSES } from './causes.ts';
import { measureFound } from './found.ts';
import { FOUND_CAUSES } from './found-causes.ts';
import type { Measurement } from './measurement.ts';
import { measureSeeded } from './seeded.ts';

/**
 * `npm run bench -- why [seeded | found | SYSTEM | CASE ...] [--threads 1] [--minutes 10] [--results FILE] [--fresh]`: how often the verdict and `momus why`
 * name the cause of a bug, by model-labelled causes (`causes.ts`, `found-causes.ts`). Each result is appended to a file, and the next call resumes from there.
 */

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    threads: { type: 'string' },
    minutes: { type: 'string', default: 'Infinity' },
    results: { type: 'string', default: '.momus/bench/why.jsonl' },
    fresh: { type: 'boolean', default: false },
  },
});
const pool = new RunPool(values.threads === undefined ? {} : { threads: Number(values.threads) });
const bugs = [
  ...Object.entries(CAUSES).flatMap(([system, causes]) =>
    Object.entries(causes).map(([bug, cause]) => ({
      name: `seeded/${system}/${bug}`,
      measure: () => measureSeeded(system, bug, cause, pool),
    })),
  ),
  ...Object.entries(FOUND_CAUSES).map(([name, cause]) => ({
    name: `found/${name}`,
    measure: async () => measureFound(name, cause),
  })),
].filter(
  ({ name }) => positionals.length === 0 || name.split('/').some((part) => positionals.includes(part)),
);

if (values.fresh) rmSync(values.results, { force: true });
mkdirSync(dirname(values.results), { recursive: true });
const results = readResults(values.results);
const deadline = performance.now() + 60_000 * Number(values.minutes);
for (const { name, measure } of bugs) {
  if (results.has(name) || performance.now() > deadline) continue;
  const result = { name, ...(await measure()) };
  results.set(name, result);
  appendFileSync(values.results, `${JSON.stringify(result)}\n`);
  const { cause = 'not found', answer = '', runs = '', isNamed } = result;
  console.log([isNamed ? '✓' : '✗', name, cause, answer, runs].join('  '));
}
await pool.close();

for (const group of ['seeded', 'found']) {
  const asked = bugs.filter(({ name }) => name.startsWith(`${group}/`));
  if (asked.length === 0) continue;
  const done = asked.flatMap(({ name }) => results.get(name) ?? []);
  const share = (field: 'isInVerdict' | 'isNamed' | 'isOfKind') =>
    `${done.filter((one) => one[field]).length} of ${done.filter((one) => one[field] !== undefined).length}`;
  console.log(
    `\n${group}: ${done.length} of ${asked.length} tried, ${done.filter(({ cause }) => cause === undefined).length} of them not found`,
  );
  console.log(`  the verdict lists the fault: ${share('isInVerdict')} that need one (aim: 80 %)`);
  console.log(
    `  why names the cause: ${share('isNamed')} (aim: 90 %); the right kind of cause: ${share('isOfKind')}`,
  );
}

function readResults(file: string): Map<string, Measurement> {
  // A line without its end was cut short.
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
  return new Map(lines.map((line) => JSON.parse(line) as Measurement).map((one) => [one.name, one]));
}
