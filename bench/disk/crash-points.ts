import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import type { Verdict } from '../../checkers/checker.ts';
import { CRASH_POINTS } from '../../src/search/crash-points/verdict.ts';
import { ROOT } from '../as-user.ts';

/**
 * `npm run bench -- crash-points [CASE ...] [--limit N] [--threads N] [--no-controls]`: searches the crash points of each power-loss case in `found/`,
 * and of its control. The tests are unchanged, and each runs under its first seed alone.
 * Needs the packages that `npm run found` installs.
 */

const FOUND = join(ROOT, 'found');

/** Cases in which a server's power loss leaves a client with a dead connection. The disk plays no part, so they do not count. */
const ABOUT_CONNECTIONS = ['bee-queue', 'bull', 'etcd3', 'pg-pubsub'];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    limit: { type: 'string', default: '1000' },
    threads: { type: 'string' },
    'no-controls': { type: 'boolean' },
  },
});
if (!existsSync(join(FOUND, 'node_modules'))) throw new Error('run npm ci in found/ first');
const { linkMomus } = await import(pathToFileURL(join(FOUND, 'link.mjs')).href);
const { environmentOf } = await import(pathToFileURL(join(FOUND, 'environment.mjs')).href);
linkMomus();

const all = readdirSync(FOUND).filter((name) => {
  const file = join(FOUND, name, `${name}.test.mjs`);
  if (!existsSync(file) || (positionals.length > 0 && !positionals.includes(name))) return false;
  return /losePower\(|lose-unsynced/.test(readFileSync(file, 'utf8'));
});
const cases = all.filter((name) => !ABOUT_CONNECTIONS.includes(name));
for (const name of all.filter((name) => !cases.includes(name)))
  console.log(`- ${name}: not counted: the bug is about a broken connection, not about the disk`);
const store = mkdtempSync(join(tmpdir(), 'momus-bench-'));
const tally = { found: 0, passed: 0, failed: 0 };
for (const name of cases) {
  const bug = search(name, `${name}.test.mjs`);
  if (bug.valid === false) tally.found++;
  console.log(`${bug.valid === false ? '✓' : '✗'} ${name}: ${bug.text}`);
  if (values['no-controls']) continue;
  const control = search(name, 'control.test.mjs');
  if (control.valid === true) tally.passed++;
  if (control.valid === false) tally.failed++;
  console.log(`    control: ${control.text}`);
}
rmSync(store, { recursive: true });
const { found, passed, failed } = tally;
const controls = `; controls: ${passed} passed, ${failed} failed, ${cases.length - passed - failed} without a verdict`;
console.log(`\n${found} of ${cases.length} disk cases found${values['no-controls'] ? '' : controls}`);
process.exitCode = found === cases.length && failed === 0 ? 0 : 1;

function search(name: string, file: string): { readonly valid: Verdict['valid']; readonly text: string } {
  const flags = [`--crash-points=${values.limit}`, '--json', '--no-report', '--store', store];
  if (values.threads !== undefined) flags.push('--threads', values.threads);
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [join(ROOT, 'bin/momus.mjs'), 'test', `./${file}`, ...flags],
    {
      cwd: join(FOUND, name),
      env: { ...process.env, ...environmentOf(name) },
      encoding: 'utf8',
      maxBuffer: 2 ** 28,
    },
  );
  if (stdout === '') return { valid: 'unknown', text: `could not run: ${stderr.trim()}` };
  const run: { valid?: Verdict['valid']; verdicts?: Verdict[]; error?: string } = JSON.parse(stdout);
  const verdict = run.verdicts?.find(({ checker }) => checker === CRASH_POINTS);
  if (verdict === undefined) return { valid: 'unknown', text: `no verdict: ${run.error}` };
  const gaps = verdict.vacuous.map((gap) => gap.split(/;|, /)[0]);
  return { valid: run.valid ?? 'unknown', text: [verdict.reason ?? verdict.notes?.[0], ...gaps].join('; ') };
}
