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
 * `npm run bench -- why [seeded | found | SYSTEM | CASE ...] [--threads 1] [--minutes 10] [--results FILE] [--fresh] [--verdict]`: how often the verdict and `momus why`
 * name the cause of a bug, by model-labelled causes (`causes.ts`, `found-causes.ts`). Each result is appended to a file, and the next call resumes from there.
 * `--verdict` measures only the verdicts of the seeded bugs, without `why`, and has its own results file.
 */

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    threads: { type: 'string' },
    minutes: { type: 'string', default: 'Infinity' },
    results: { type: 'string' },
    verdict: { type: 'boolean', default: false },
    fresh: { type: 'boolean', default: false },
  },
});
const file = values.results ?? `.momus/bench/${values.verdict ? 'verdict' : 'why'}.jsonl`;
const pool = new RunPool(values.threads === undefined ? {} : { threads: Number(values.threads) });
const bugs = [
  ...Object.entries(CAUSES).flatMap(([system, causes]) =>
    Object.entries(causes).map(([bug, cause]) => ({
      name: `seeded/${system}/${bug}`,
      measure: () => measureSeeded(system, bug, cause, pool, values.verdict),
    })),
  ),
  ...Object.entries(values.verdict ? {} : FOUND_CAUSES).map(([name, cause]) => ({
    name: `found/${name}`,
    measure: async () => measureFound(name, cause),
  })),
].filter(
  ({ name }) => positionals.length === 0 || name.split('/').some((part) => positionals.includes(part)),
);

if (values.fresh) rmSync(file, { force: true });
mkdirSync(dirname(file), { recursive: true });
const results = readResults(file);
const deadline = performance.now() + 60_000 * Number(values.minutes);
for (const { name, measure } of bugs) {
  if (results.has(name) || performance.now() > deadline) continue;
  const result = { name, ...(await measure()) };
  results.set(name, result);
  appendFileSync(file, `${JSON.stringify(result)}\n`);
  const { cause = 'not found', answer = '', runs = '', isNamed, isInVerdict } = result;
  const isRight = values.verdict ? (isInVerdict ?? cause === 'always') : isNamed;
  console.log([isRight ? '✓' : '✗', name, cause, answer, runs].join('  '));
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
  if (values.verdict) continue;
  console.log(
    `  why names the cause: ${share('isNamed')} (aim: 90 %); the right kind of cause: ${share('isOfKind')}`,
  );
}

function readResults(file: string): Map<string, Measurement> {
  // A line without its end was cut short.
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
  return new Map(lines.map((line) => JSON.parse(line) as Measurement).map((one) => [one.name, one]));
}
