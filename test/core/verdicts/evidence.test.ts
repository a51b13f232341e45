// @module-tag slow
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { BLIND_SPOT_KINDS } from '../../../checkers/glossary/blind-spots.ts';
import type { RunRecord } from '../../../src/report/record/record.ts';
import { momus } from '../../cli/momus.ts';
import { ROOT } from '../../source-files.ts';
import { keepProjects } from '../../worlds/node/project.ts';
import { momusIn, nodeIn } from './matrix.ts';
import { momusTest, projectOf } from './run-tests.ts';

keepProjects();

/** A store that syncs only the keys that begin with `s`, and answers 404 for a missing key. */
const STORE = `
import fs from 'node:fs';
import { createServer } from 'node:http';
fs.mkdirSync('data', { recursive: true });
const sync = (path) => fs.fsyncSync(fs.openSync(path, 'r'));
createServer(({ url }, response) => {
  const [, key, value] = url.split('/');
  response.setHeader('connection', 'close');
  if (value !== undefined) fs.writeFileSync('data/' + key, value);
  if (value !== undefined && key.startsWith('s')) ['data/' + key, 'data', '.'].forEach(sync);
  const found = fs.existsSync('data/' + key) ? fs.readFileSync('data/' + key, 'utf8') : '';
  response.statusCode = found === '' ? 404 : 200;
  response.end(found);
}).listen(80);`;

const HELPERS = `
import { bank, queue } from 'momus/checkers';
import { network } from 'momus/test';
import { describe, expect, it } from 'vitest';
const db = () => host('db');
const boot = () => db().start('store.mjs');
const crash = async () => { await db().losePower('lost'); await db().restart(); };
const ask = async (path) => { const r = await fetch('http://db/' + path); if (!r.ok) throw new Error('HTTP ' + r.status); return r.text(); };
const put = (key) => record('write', '1', async () => void (await ask(key + '/1')), { key });
const load = (key) => record('read', null, () => ask(key), { key });
const each = async (keys, act) => { for (const key of keys.split(' ')) await act(key); };
const did = (f, value, result) => record(f, value, () => result);
const stale = async (a, b) => { await did('write', a); await did('write', b); await did('read', null, a); await check(linearizable()); };
class Money { #cents; constructor(cents) { this.#cents = cents; } }
class Price { unit = 'EUR'; #cents; constructor(cents) { this.#cents = cents; } }
class Public extends Money { toJSON() { return 1; } }
`;

const CHECK = 'await check(linearizable());';
const TRANSFER = `await did('transfer', { from: 'a', to: 'b', amount: 5 });`;
const BALANCES = `await did('read', null, { a: 25, b: 50 });`;
const WRITTEN = `await boot(); await ask('s/1'); await crash();`;

/** A test, the name of its only blind spot, and a part of the description. */
const WEAK = [
  [
    `await boot(); await each('s1 s2 s3 k', put); await crash(); await each('s1 s2 s3 k', load); ${CHECK}`,
    'unverified-writes',
    '1 of 4 keys with acknowledged writes had no successful read after the last fault (key "k"); most often the error was "HTTP 404"',
  ],
  [
    `await boot(); await each('s k l', put); await each('s k l', load); await crash(); await each('s k l', load); ${CHECK}`,
    'unverified-writes',
    '(keys "k" and "l")',
  ],
  [
    `await boot(); await each('s k', put); await each('s k', load); await crash(); await load('s'); ${CHECK}`,
    'unverified-writes',
    '(key "k")',
  ],
  [
    `await boot(); await each('s k', put); await crash(); await each('s k', async (key) => always('it', (await load(key)) !== '2'));`,
    'unverified-writes',
    'HTTP 404',
  ],
  [
    `await boot(); await each('s k', (id) => record('save', { id }, () => ask(id + '/1'))); await crash();
    await each('s k', (id) => record('get', id, () => ask(id))); await check(invariant('it', (all) => all.every((op) => op.result !== '2')));`,
    'unverified-writes',
    '(key "k")',
  ],
  [
    `await boot(); await did('append', 1); await crash(); await did('append', 2); await check(invariant('it', (all) => all.every((op) => op.argument > 0)));`,
    'unverified-writes',
    'only writes succeeded after the last fault',
  ],
  [`${WRITTEN} await ask('s');`, 'unchecked-fault', 'nothing was checked after disk/lose-unsynced on db'],
  [`${WRITTEN} for (const row of []) assert.equal(row, await ask('s'));`, 'unchecked-fault', 'no assertion'],
  [
    `await boot(); expect(await ask('s/1')).toBe('1'); always('it', true); await faults({ for: '30 s', kill: ['db'] });`,
    'unchecked-fault',
    'after faults(...)',
  ],
  [
    `await did('generate', null, 7); await check(invariant('it', (all) => !all.some((op) => op.type === 'ok')));`,
    'vacuous-check:it',
    'read .type',
  ],
  [
    `await did('generate', null, 7); await check(invariant('it', (all) => all.filter((op) => op.f === 'generat' && op.result === 7)));`,
    'vacuous-check:it',
    'read no argument',
  ],
  [`${TRANSFER} ${BALANCES} await check(bank());`, 'vacuous-check:bank', 'from its only read'],
  [
    `${TRANSFER} ${BALANCES} ${BALANCES} await check(bank());`,
    'vacuous-check:bank',
    'no transfer between them',
  ],
  [
    `await each('a b c', (one) => did('enqueue', one)); await did('dequeue', null, 'a'); await check(queue());`,
    'vacuous-check:queue',
    'totalQueue()',
  ],
  [
    `await did('add', 1); await check(linearizable({ model: 'counter' }));`,
    'vacuous-check:linearizable',
    'no result to compare',
  ],
  [
    `await did('write', 1); await did('read', 1, undefined); ${CHECK}`,
    'missing-result:read',
    'returned undefined',
  ],
  ['await stale(new Price(1), new Price(2));', 'incomparable-values:Price', 'private state'],
  [
    `await boot(); await db().kill(); await each('a b c', load); await db().restart(); await put('s'); await load('s'); ${CHECK}`,
    'failed-operations',
    '3 of 5 operations failed; most often the error was "ECONNREFUSED"',
  ],
] as const;

/** Tests that verify what they claim. */
const SOUND = [
  `await boot(); await put('s'); await db().kill(); void sleep(600).then(() => db().restart()); await eventually('back', async () => (await load('s')) === '1'); ${CHECK}`,
  `await boot(); await each('s1 s2', put); await crash(); await each('s1 s2', load); ${CHECK}`,
  `await boot(); await put('s'); await db().kill(); await load('s'); await db().restart(); await load('s'); ${CHECK}`,
  `${WRITTEN} assert.equal(await ask('s'), '1');`,
  `${WRITTEN} assert(await ask('s'));`,
  `${WRITTEN} expect(await ask('s')).toBe('1');`,
  `${WRITTEN} if ((await ask('s')) !== '1') throw new Error('lost');`,
  `${WRITTEN} await eventually('it', async () => (await ask('s')) === '1');`,
  `${WRITTEN} await db().run('node', '-e', 'require("fs").statSync("data/s")');`,
  `await boot(); always('it', () => true); await crash(); await db().ready(undefined);`,
  `await boot(); await ask('s/1');`,
  `${BALANCES} ${TRANSFER} ${BALANCES} await check(bank());`,
  `${TRANSFER} ${BALANCES} await check(bank({ total: 75 }));`,
  `await did('generate', null, 7); await check(invariant('it', (all) => structuredClone(all)[0].result === 7));`,
  `await boot(); await record('write', '1', () => fetch('http://db/s/1')); await record('read', null, () => ask('s')); ${CHECK}`,
  'await stale(new Public(1), new Public(1));',
  `await stale(new URL('http://a/'), new URL('http://a/'));`,
];

const INCOMPARABLE = [
  ['await stale(new Money(1), new Money(2));', 'Money'],
  [`await stale(new Blob(['a']), new Blob(['b']));`, 'Blob'],
  [`await stale({ all: [new Money(1)] }, { all: [new Money(2)] });`, 'Money'],
  [`await stale(new Map([[1, Promise.resolve(1)]]), new Map([[1, Promise.resolve(2)]]));`, 'Promise'],
] as const;

const MISUSES = [
  [`await db().losePower('lose');`, `got 'lose' (did you mean "lost"?)`],
  [`await db().losePower({ fate: 'lost' });`, `got { fate: 'lost' }`],
  [`try { await db().kill('SIGTERM'); } catch {}`, `kill(): unexpected argument 'SIGTERM'`],
  [`await db().pause('1 s');`, 'pause(): unexpected argument'],
  ['await db().resume(1);', 'resume(): unexpected argument'],
  ['await db().restart({ clean: true });', 'restart(): unexpected argument'],
  [`await db().ready({ timeout: '1 s' });`, 'ready(): unexpected argument'],
  [`await db().start('store.mjs', { args: '--port' });`, 'args must be a list'],
  [`await network.cut('test', 'db', 'outgoing');`, `way must be one of 'in', 'out'`],
  ['await network.cut(db());', 'expected the name of a host'],
  [`try { test('inner', () => assert.fail()); } catch {}`, 'test "inner" is declared inside a test'],
  [`it('inner', () => assert.fail());`, 'test "inner" is declared inside a test'],
  [`describe('inner', () => {});`, 'describe "inner" is declared inside a test'],
] as const;

const BODIES = [
  ...[...WEAK, ...INCOMPARABLE].map(([body]) => body),
  ...SOUND,
  ...MISUSES.map(([body]) => `await boot(); ${body}`),
];

type Result = RunRecord & { readonly error?: string; readonly blame?: string };
let results: Promise<Result[]> | undefined;

/** The result of a test in strict mode. All tests share one command, to save time. */
async function resultOf(body: string): Promise<Result> {
  results ??= (async () => {
    const tests = BODIES.map((one, i) => `test('${i}', async () => { ${one} });`);
    const folder = projectOf(HELPERS + tests.join('\n'), { 'store.mjs': STORE });
    const { out } = await momusTest(folder, '--strict', '--json');
    return out.split('\n').map((line) => JSON.parse(line));
  })();
  return (await results)[BODIES.indexOf(body)]!;
}

test.each(WEAK)('%s has a blind spot', async (body, name, text) => {
  expect(await resultOf(body)).toMatchObject({
    valid: 'unknown',
    blindSpotNames: [name],
    blindSpots: [expect.stringContaining(text)],
  });
});

test.each(SOUND)('%s passes in strict mode', async (body) => {
  expect(await resultOf(body)).toMatchObject({ valid: true, blindSpots: [] });
});

test.each(INCOMPARABLE)('%s has no verdict', async (body, className) => {
  const { valid, checks } = await resultOf(body);
  expect(valid).toBe('unknown');
  expect(checks.map(({ reason }) => reason).join()).toContain(`cannot be compared: a ${className} has`);
});

test.each(MISUSES)('%s is a usage error', async (body, message) => {
  expect(await resultOf(`await boot(); ${body}`)).toMatchObject({
    blame: 'user',
    error: expect.stringContaining(message),
  });
});

const UNCHECKED = `await record('read', null, () => 1); sometimes('rare', false);`;
const ACCEPT = `{ 'unchecked-operations': 'only a load', 'unreached:rare': 'needs more seeds' }`;

test('a test that accepts its blind spots passes in strict mode, with the same fingerprint', async () => {
  const folder = projectOf(`const act = async () => { ${UNCHECKED} };
    test('open', act);
    test('accepted', { accept: ${ACCEPT} }, act);
    test('partly', { accept: { 'unchecked-operations': 'only a load', 'unreached:raer': 'a typo' } }, act);
    test('misspelt', { accept: { 'uncheked-operations': 'only a load' } }, act);
    test('no reason', { accept: { unreached: true } }, act);
    test('list', { accept: ['unreached'] }, act);`);
  const { out } = await momusTest(folder, '--strict', '--json');
  const [open, accepted, partly, ...wrong]: Result[] = out.split('\n').map((line) => JSON.parse(line));
  expect(open).toMatchObject({
    valid: 'unknown',
    blindSpotNames: ['unchecked-operations', 'unreached:rare'],
  });
  expect(accepted).toMatchObject({ valid: true, blindSpots: [], fingerprint: open!.fingerprint });
  expect(accepted!.acceptedBlindSpots).toContainEqual({
    name: 'unreached:rare',
    text: '"rare" never happened',
    reason: 'needs more seeds',
  });
  expect(partly!.checks.at(-1)!.reason).toContain(
    'accepts "unreached:raer" (did you mean "unreached:rare"?)',
  );
  expect(wrong.map(({ error }) => error)).toEqual([
    expect.stringContaining('(did you mean "unchecked-operations"?)'),
    expect.stringContaining('needs a reason'),
    expect.stringContaining('each with a reason'),
  ]);
});

test('test runners and campaigns accept blind spots, and show the reasons', async () => {
  const folder = projectOf(
    `test('it', { accept: { unreached: 'needs more seeds' } }, async () => { ${UNCHECKED} });`,
    {
      'campaign.yaml':
        'systems: [./a.test.mjs]\nseeds: 1..2\nstrict: true\naccept:\n  unchecked-operations: only a load\n',
      'b.test.mjs': `import { record, sometimes, test } from 'momus/test';
      test('it', { strict: true, accept: ${ACCEPT} }, async () => { ${UNCHECKED} });`,
    },
  );
  for (const { exitCode, all } of [
    await momusIn(folder, 'campaign', 'campaign.yaml', '--threads', '1'),
    await nodeIn(folder, ['--test', 'b.test.mjs']),
  ]) {
    expect(exitCode, all).toBe(0);
    for (const reason of ['only a load', 'needs more seeds'])
      expect(all.replace(/\s+/g, ' ')).toContain(reason);
  }
});

test('a spec accepts blind spots, and its stored run keeps them accepted', async () => {
  const spec = 'system: raft\nnemeses: kill:interval=1h\ntimeLimit: 1s\nseed: 1\nstrict: true\naccept:\n';
  const folder = projectOf('', {
    'right.yaml': `${spec}  idle-nemesis:kill: too short for faults\n`,
    'wrong.yaml': `${spec}  idle-nemeses: too short for faults\n`,
  });
  const run = (...args: readonly string[]) => momus(...args, '--store', join(folder, '.momus'));
  const right = ['test', '--spec', join(folder, 'right.yaml'), '--accept', 'vacuous-check=no fault'];
  for (const { code, out } of [await run(...right), await run('replay', 'raft-1')]) {
    expect(code, out).toBe(0);
    expect(out).toMatch(/^✓ valid$/m);
    expect(out).toContain(
      'accepted [idle-nemesis:kill]: the kill nemesis injected no fault; reason: too short',
    );
    expect(out).toMatch(/✓ linearizable: compared [\d,]+ results/);
  }
  expect(await run('test', '--spec', join(folder, 'wrong.yaml'))).toMatchObject({
    code: 64,
    err: expect.stringMatching(/wrong.yaml:7:\d+: .*did you mean "idle-nemesis"/),
  });
});

test('the manual lists every kind of blind spot', () => {
  const page = readFileSync(join(ROOT, 'checkers/glossary/README.md'), 'utf8');
  expect(Object.keys(BLIND_SPOT_KINDS).filter((kind) => !page.includes(`\`${kind}`))).toEqual([]);
});
