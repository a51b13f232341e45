// @module-tag slow
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { SEMANTICS } from '../../src/core/world/semantics.ts';
import { temporaryFolder } from '../histories/temporary.ts';
import { keepProjects, project } from '../worlds/node/project.ts';
import { keepThreads } from './keep-threads.ts';
import { momus } from './momus.ts';
import { writeSystem } from './own-system.ts';

keepProjects();
keepThreads();

const temporary = temporaryFolder();

/** A register that returns `read`, an expression in which `kept` has the written values. */
function register(name: string, read: string): string {
  return writeSystem(temporary(`${name}.mjs`), {
    head: 'const nodes = new WeakMap();',
    answer: `((kept) => query.f === 'write' ? (kept[query.key] = query.value) : ${read})(nodes.get(context) ?? nodes.set(context, {}).get(context))`,
  });
}

const run = (...args: readonly string[]) => momus(...args, '--store', temporary('store'));
const ONE = ['--threads', '1'];

let text: string;

/** Replaces the measured CPU times in a saved file, since they limit the number of runs. Returns the new text. */
function pinCosts(saved: { out: string }): string {
  const { file } = JSON.parse(saved.out);
  const pinned = readFileSync(file, 'utf8').replace(/cost: [\w.]+/g, 'cost: 0.1s');
  writeFileSync(file, pinned);
  return pinned;
}

/** Copies the saved regression into a new directory, for another version of the register. */
function regressionFor(name: string, read: string, settings: object = {}): string {
  mkdirSync(temporary(name));
  writeFileSync(
    join(temporary(name), 'a.yaml'),
    stringify({ ...parse(text), system: register(name, read), ...settings }),
  );
  return temporary(name);
}

beforeAll(async () => {
  await run(
    'test',
    register('own', 'null'),
    '--seed',
    '1',
    '--nemesis',
    'none',
    '--time-limit',
    '3s',
    '--rate',
    '20',
    '--no-report',
  );
  const saved = await run('save', 'own-1', temporary('saved'), '--json', ...ONE);
  text = pinCosts(saved);
}, 120_000);

test('save shrinks a run once, begins with what fails, and keeps the original recipe', async () => {
  expect(text).toMatch(/^# formatVersion: 1\n# An acknowledged write.*\n(#.*\n)*anomalies:/);
  const { script, recorded } = parse(text);
  expect(script.operations.length).toBeLessThan(3);
  expect(recorded).toMatchObject({ failed: 20, runs: 20, recipe: { timeLimit: '3s' } });
  expect((await run('save', 'own-1', temporary('saved'))).out).toContain('already saved');
});

test.each([
  [
    'clients that only read',
    `for (let i = 0; i < 20; i++) await fetch('http://a:3000', { method: 'POST' }); await load(ask)`,
    ['fixed-load'],
  ],
  ['clients between a setup and final checks', 'await loop(); await load(ask); await loop()', []],
])('a pass says whether its load was lengthened: %s', async (_, body, spots) => {
  const source = `import { test } from 'momus/test';
     test('load', async ({ host, clients, always, sleep }) => {
       await host('a').start('ok.cjs');
       const ask = () => always('holds', true);
       const load = (act) => clients(1, { rate: 20, for: '1 s' }, act);
       const loop = async () => { for (let i = 0; i < 20; i++) await sleep(50).then(ask); };
       ${body};
     });`;
  const recorded = { failed: 20, runs: 20, cost: '0.1s', recipe: {} };
  const spec = { system: 'a.test.mjs', seed: 1, semantics: SEMANTICS, anomalies: ['holds'], recorded };
  const directory = project({
    'ok.cjs': `require('node:http').createServer((_, res) => res.end()).listen(3000);`,
    'a.test.mjs': source,
    'a.yaml': stringify(spec),
  });
  const { out } = await run('regress', join(directory, 'a.yaml'), '--runs', '3', '--json', ...ONE);
  const { confidence, blindSpotNames = [] } = JSON.parse(out);
  expect(confidence).toBeGreaterThan(0.99);
  expect(blindSpotNames).toEqual(spots);
});

test('the file of momus shrink has the original recipe', async () => {
  await run(
    'shrink',
    join(temporary('store'), 'runs/own-1/spec.yaml'),
    '--to',
    temporary('small.yaml'),
    ...ONE,
  );
  const { recorded } = parse(readFileSync(temporary('small.yaml'), 'utf8'));
  expect(recorded.recipe).toMatchObject({ timeLimit: '3s', concurrency: 10 });
});

test('bisect finds a bug that the script no longer reaches', async () => {
  const dir = regressionFor(
    'later',
    '(kept.reads = (kept.reads ?? 0) + 1) > 20 ? null : kept[query.key] ?? null',
  );
  expect((await run('regress', dir, '--runs', '0', '--strict')).out).toContain('[low-confidence]');
  expect((await run('replay', join(dir, 'a.yaml'), '--bisect')).code).toBe(1);
});

test('a bug that shows only after the end of the recipe is still red', async () => {
  const dir = regressionFor(
    'delayed',
    '(kept.reads = (kept.reads ?? 0) + 1) > 70 ? null : kept[query.key] ?? null',
  );
  const { code, out } = await run('regress', join(dir, 'a.yaml'), ...ONE);
  expect([code, out]).toEqual([1, expect.stringContaining('in a longer run')]);
});

test('a long run that crashes is no pass', async () => {
  const dir = regressionFor(
    'crashing',
    '(kept.reads = (kept.reads ?? 0) + 1) > 70 ? process.exit(1) : kept[query.key] ?? null',
  );
  const { code, out } = await run('regress', dir, ...ONE);
  expect(out).toMatch(/in\s+a\s+longer\s+run/);
  expect(code).not.toBe(0);
});

test('a pass states its confidence in JSON and JUnit', async () => {
  const dir = regressionFor('fixed', 'kept[query.key] ?? null');
  const { code, out } = await run(
    'regress',
    dir,
    '--json',
    '--strict',
    '--junit',
    temporary('a.xml'),
    ...ONE,
  );
  expect(code).toBe(0);
  expect(JSON.parse(out).confidence).toBeGreaterThan(0.99);
  expect(readFileSync(temporary('a.xml'), 'utf8')).toContain('99% confidence');
});

test('a different violation fails unless it is a known finding', async () => {
  const dir = regressionFor(
    'other',
    '(kept.reads = (kept.reads ?? 0) + 1) > 20 ? -1 : kept[query.key] ?? null',
  );
  const { code, out } = await run('regress', dir, ...ONE);
  expect([code, out]).toEqual([1, expect.stringContaining('fails differently: thin-air-read')]);
  const file = temporary('known.yaml');
  writeFileSync(
    file,
    stringify({ findings: [{ id: /new\s+finding\s+(\w+)/.exec(out)![1], reason: 'tracked' }] }),
  );
  const known = await run('regress', dir, '--known-findings', file, '--runs', '4', '--json', ...ONE);
  expect(JSON.parse(known.out)).toMatchObject({
    state: 'passed',
    confidence: 0,
    remarks: [expect.stringContaining('known finding')],
  });
});
