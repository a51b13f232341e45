// @module-tag slow
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { BlindSpots } from '../../../src/core/spec/blind-spots.ts';
import { Run } from '../../../src/report/browser/run/run.ts';
import { read as unpack } from '../../../src/report/browser/run/unpack.ts';
import { runsIn } from '../../../src/report/html/html.ts';
import { momus } from '../../cli/momus.ts';
import { keepWarm, momusAt } from '../../suite/warm-commands.ts';
import { nodeIn } from './matrix.ts';
import { momusTest, projectOf, verdictsOfAll } from './run-tests.ts';

keepWarm();

const CHECKED = 'await adds(); await read(); await check(counter());';

const WEAK_PASSES = [
  [`await up(); await read(); await adds(); await check(counter());`, 'unverified-writes'],
  [
    `await up(); await adds(); await read(); await host('s').restart(); await check(counter());`,
    'unverified-writes',
  ],
  [`await up(); await eventually('up', () => true); await adds();`, 'unchecked-operations'],
  [
    `let n = 0; always('it', () => n++ === 0 || Promise.reject(new Error('no response'))); await sleep('1 s');`,
    'unanswered-invariant:it',
  ],
  [
    `await up(); await read(); await record('read', null, () => { throw new Error('lost update'); });`,
    'ignored-error',
  ],
  [
    `await Promise.all([host('a').run(async () => { await sleep('9 s'); assert.fail(); }), sleep('1 s').then(() => host('a').kill())]);`,
    'killed-assertions',
  ],
  [
    `await Promise.allSettled([host('a').run(async () => (await import('vitest')).expect(1).toBe(2))]);`,
    'caught-assertion',
  ],
  [`host('idle'); await faults({ for: '30 s', kill: ['idle'] });`, 'ineffective-fault:process/kill'],
  [`console.assert(false, 'lost');`, 'uncaught-error'],
  ['await up(); await adds(); await read();', 'unchecked-operations'],
  [`await up(); await record('Add', 1, () => 1); ${CHECKED}`, 'unchecked-operations'],
  [`await faults({ for: '3 s' });`, 'idle-nemesis'],
  [`await up(); await faults({ for: 10, kill: ['s'] });`, 'idle-nemesis:kill'],
  [`await clients(2, { rate: 1, for: 5 }, assert.fail);`, 'no-operations'],
  [`if (Date.now() < 0) always('rare', false);`, 'unreached:rare'],
  [`await up(); await read(); await host('s').kill(); await adds(20);`, 'failed-operations'],
  [`setTimeout(() => assert.fail(), 60_000);`, 'pending-work'],
  [`await up(); get('/hang').then(() => assert.fail());`, 'pending-work'],
  [`setTimeout(() => fetch('http://nowhere/'), 50);`, 'pending-work'],
  [`await Promise.allSettled([(async () => assert.equal(1, 2))()]);`, 'caught-assertion'],
  [
    `await record('add', 1, () => {}); await record('read', null, () => []); await check(set()).catch(() => {});
     await record('read', null, () => [1]); await check(set());`,
    'caught-violation:set',
  ],
  [`await up(); assert.ok(true); await host('s').kill();`, 'unchecked-fault'],
  [
    `assert.ok(true); await eventually('up', () => true); always('it', () => Promise.reject(new Error('no response'))); await sleep('1 s');`,
    'unanswered-invariant:it',
  ],
  [`await record('read', null, () => []); await check(set());`, 'empty-reads'],
  [
    `await record('write', 1, () => {}); await record('read', 1, () => {}); await check(linearizable());`,
    'missing-result:read',
  ],
  [
    `class Cart { id = 1; #items = []; has() { return this.#items; } } const cart = new Cart();
     await record('write', cart, () => {}); await record('read', null, () => cart); await check(linearizable());`,
    'incomparable-values:Cart',
  ],
] as const;
/** These tests have verified something, and have only blind spots that are details. */
const PASSING = [WEAK_PASSES[0], ...WEAK_PASSES.filter(([, name]) => name === 'ignored-error')].map(
  ([body]) => body,
);
const weakVerdict = verdictsOfAll(
  WEAK_PASSES.map(([body]) => body),
  '--seed',
  '1',
);

test.each(WEAK_PASSES)('%s has the blind spot %s', async (body, name) => {
  const { valid, blindSpotNames } = await weakVerdict(body);
  expect(blindSpotNames).toContain(name);
  expect(valid).toBe(PASSING.includes(body) || 'unknown');
});

test('the sentences of these blind spots', async () => {
  const lines = new Set<string>();
  for (const [body, name] of WEAK_PASSES) {
    const { blindSpots, blindSpotNames } = await weakVerdict(body);
    for (const [i, text] of blindSpots.entries())
      if (blindSpotNames?.[i] === name) lines.add(`- ${text} \`[${name}]\`\n`);
  }
  await expect(`# Blind spots of function tests\n\n${[...lines].join('')}`).toMatchFileSnapshot(
    '../../sentences/blind-spots-of-tests.md',
  );
});

test('an assertion in a helper may verify the operations, unless it precedes them all', async () => {
  const folder = projectOf(`
    import { expect } from 'vitest';
    const verify = (actual, expected) => assert.equal(actual, expected);
    const verifyWithVitest = (actual, expected) => expect(actual).toBe(expected);
    test('assertion last', async () => { await up(); await adds(); verify(await read(), 6); });
    test('vitest last', async () => { await up(); await adds(); verifyWithVitest(await read(), 6); });
    test('operations last', async () => { await up(); verify(await get('/'), 0); await adds(); });`);
  const { out } = await momusTest(folder, '--json');
  expect(out.split('\n').map((line) => JSON.parse(line).valid)).toEqual([true, true, 'unknown']);
});

const MODEL = (rejection: string) =>
  `await record('take', 1, () => 'taken'); await check(linearizable({ model: { init: () => new Set(), step: ${rejection} } }));`;

const UNKNOWN = [
  [MODEL('() => null'), /step returned null at take; to reject a result it must return undefined/],
  [MODEL('() => false'), /step returned false/],
  [MODEL('async () => undefined'), /step must not be async/],
  [`await up(); await get('/add'); await check(counter());`, /no operation was recorded/],
  [`host('s'); ${CHECKED}`, /no operation succeeded: ECONNREFUSED/],
  [
    `await up(); await adds(); await host('s').kill(); await read(); await check(counter());`,
    /final read failed/,
  ],
  [
    `host('s'); always('even', async () => (await get('/')) % 2 === 0);`,
    /nothing was verified.*ECONNREFUSED/,
  ],
] as const;
const unknownVerdict = verdictsOfAll(UNKNOWN.map(([body]) => body));

test.each(UNKNOWN)('%s is unknown', async (body, reason) => {
  const { code, valid, said } = await unknownVerdict(body);
  expect([code, valid, said]).toEqual([2, 'unknown', expect.stringMatching(reason)]);
});

test('a test may declare that it expects no operation to succeed', async () => {
  const folder = projectOf(`test('it', { fewSuccesses: true }, async () => { host('s'); await read(); });`);
  expect(await momusTest(folder)).toMatchObject({ code: 0, out: expect.stringContaining('! no read ever') });
});

test.each([
  [`test('it', { timelimit: '1 s' }, () => {})`, 'unknown option timelimit (did you mean "timeLimit"?)'],
  [`test('it', async function* () {})`, 'must not be a generator'],
  [
    `test('it', () => clients(2, { duration: '1 s' }, read).catch(() => {}))`,
    'unknown option duration (use for)',
  ],
  [`test('it', () => faults({ kil: true }).catch(() => {}))`, 'did you mean "kill"?'],
  [`test('it', () => clients(1e6, {}, read))`, 'from 1 to 10000; got 1000000'],
  [`test.each(1e9)('it', () => {})`, 'up to 1000000; got 1000000000'],
  [`test('fine', () => {}); test('it', { wrold: 'virtual' }, () => {})`, 'did you mean "world"?'],
])('%s is a usage error', async (declaration, message) => {
  const { code, out, err } = await momusTest(projectOf(declaration));
  expect([code, out + err]).toEqual([64, expect.stringContaining(message)]);
});

test('a nemesis of a spec test that injects nothing is a blind spot', async () => {
  const raft = ['test', 'raft', '--nemesis', 'kill:interval=1h', '--time-limit', '1s', '--seed', '1'];
  const { code, out } = await momus(...raft, '--strict', '--store', projectOf(''));
  expect([code, out]).toEqual([2, expect.stringContaining('! the kill nemesis injected no fault')]);
});

test('blind spots that differ in counts are one, and those of different hosts are not', () => {
  const spots = new BlindSpots<number>();
  spots.add(
    { doubts: ['1 operation on n1 at a.mjs:3:1'], reached: { 'a never': false, 'b never': false } },
    1,
  );
  spots.add({ doubts: ['12 operations on n1 at a.mjs:3:1', '1 operation on n2 at a.mjs:3:1'] }, 2);
  spots.add({ reached: { 'a never': true } }, 3);
  expect(spots.all.map(({ text, runs, first }) => [text, runs, first])).toEqual([
    ['1 operation on n1 at a.mjs:3:1', 2, 1],
    ['1 operation on n2 at a.mjs:3:1', 1, 2],
    ['b never', 1, 1],
  ]);
});

/** One blind spot in each run, a goal that no run reaches, and a goal that only some runs reach. */
const WEAK = `test.each(4)('weak', async ({ random }) => {
  await record('<read>', null, () => 1);
  sometimes('unreachable', false);
  sometimes('heads', random() < 0.5);
});`;
const SPOTS = ['no checker examined 1 operation (<read>)', '"unreachable" never happened'];

const command =
  (...args: string[]) =>
  (folder: string) =>
    momusAt(folder, ...args, '--threads', '1', '--no-report');
const runner =
  (...args: string[]) =>
  (folder: string) =>
    nodeIn(folder, args);

/** How each runner runs a project, and its exit code for an unknown verdict. */
const RUNNERS = {
  'momus test': [command('test', './a.test.mjs'), 2],
  campaign: [command('campaign', 'campaign.yaml', '--fresh'), 2],
  'node:test': [runner('--test', 'a.test.mjs'), 1],
} as const;

test.for(Object.entries(RUNNERS))('%s fails on blind spots', async ([, [run, code]]) => {
  const campaign = { 'campaign.yaml': 'systems: [./a.test.mjs]\nseeds: 1..4\n' };
  const folder = projectOf(WEAK, campaign);
  const lax = await run(folder);
  expect(lax.exitCode, lax.all).toBe(code);
  for (const spot of SPOTS) expect(lax.all).toContain(spot);
  expect(lax.all).not.toContain('"heads"');
});

test('MOMUS_STRICT makes a test runner fail on an incomplete search', async () => {
  const folder = projectOf(`test.each(2)('goal', () => sometimes('unreachable', false));`);
  const { exitCode, all } = await nodeIn(folder, ['--test', 'a.test.mjs'], { MOMUS_STRICT: '1' });
  expect([exitCode, all]).toEqual([1, expect.stringMatching(/strict/)]);
});

test('JSON, regress, JUnit, SARIF and the report show the same blind spots', async () => {
  const folder = projectOf(WEAK.replace(/ *sometimes\('heads'.*/, ''));
  const read = (file: string) => readFileSync(join(folder, file), 'utf8');
  const { stdout } = await momusAt(folder, 'test', './a.test.mjs', '--seed', '1', '--json');
  const { blindSpots, run } = JSON.parse(stdout);
  expect(blindSpots).toEqual(SPOTS);
  expect(JSON.parse((await momusAt(folder, 'show', run, '--json')).stdout).blindSpots).toEqual(SPOTS);

  mkdirSync(join(folder, 'saved'));
  writeFileSync(join(folder, 'saved/weak.yaml'), 'system: ./a.test.mjs\nworkload: weak\nseed: 1\n');
  const regress = await momusAt(folder, 'regress', 'saved', '--junit', 'junit.xml', '--sarif', 'sarif.json');
  expect(regress.exitCode, regress.all).toBe(2);
  for (const spot of SPOTS) expect(regress.stdout).toContain(spot);
  expect(read('junit.xml')).toContain(
    '<system-out>blind spot: no checker examined 1 operation (&lt;read&gt;)',
  );
  expect(JSON.parse(read('sarif.json')).runs[0].results).toMatchObject([
    { ruleId: 'unknown', level: 'warning' },
    {
      ruleId: 'blind-spot',
      level: 'note',
      message: { text: `${SPOTS[0]} [unchecked-operations]\n${SPOTS[1]} [unreached:unreachable]` },
    },
  ]);
  expect((await momusAt(folder, 'regress', 'saved', '--strict')).exitCode).toBe(2);

  await momusAt(folder, 'replay', run, '--report', 'report.html');
  const page = unpack(new Uint8Array(gunzipSync(runsIn(read('report.html'))[0]!)));
  expect(new Run(page).header.doubts).toEqual([
    `${SPOTS[0]} [unchecked-operations]`,
    `${SPOTS[1]} [unreached:unreachable]`,
  ]);
});
