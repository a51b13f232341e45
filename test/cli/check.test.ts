// @module-tag slow
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { CATALOGUE } from '../../checkers/catalogue.ts';
import type { Verdict } from '../../checkers/checker.ts';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import { registry } from '../../src/run/registry.ts';
import { temporaryFolder } from '../histories/temporary.ts';
import { ROOT } from '../source-files.ts';
import { momus } from './momus.ts';

const temporary = temporaryFolder();

/** Writes a history, a line each, and has it judged. */
async function checked(name: string, lines: readonly string[], ...flags: string[]) {
  const file = temporary(name);
  writeFileSync(file, `${lines.join('\n')}\n`);
  const { code, out, err } = await momus('check', file, ...flags);
  return { code, out: out.replaceAll(file, name), err: err.replaceAll(file, name) };
}

const GAPS = [
  '{:index 10, :time 1000, :type :invoke, :process 0, :f :txn, :value [[:append :a 1]]}',
  '{:index 11, :time 2000, :type :ok, :process 0, :f :txn, :value [[:append :a 1]]}',
  '{:index 20, :time 3000, :type :invoke, :process 1, :f :txn, :value [[:r :a nil]]}',
  '{:index 21, :time 4000, :type :ok, :process 1, :f :txn, :value [[:r :a nil]]}',
];

test('transactions are named by the numbers that their file gives them, with gaps or not', async () => {
  const { code, out } = await checked('gaps.edn', GAPS);
  expect(code).toBe(1);
  expect(out).toContain("T11's append of 1 to a");
  expect(out).toMatch(/T11 .* txn append a 1 .*\n.*T21 .* txn r a /);
});

test('JSON names the events that prove a violation by the numbers of their file', async () => {
  const { out } = await checked('gaps.edn', GAPS, '--json');
  const { verdicts } = JSON.parse(out) as { verdicts: Verdict[] };
  expect(verdicts.flatMap(({ anomalies }) => anomalies)[0]!.ops).toEqual([11, 21]);
});

test('in JSON the checkers that a history calls for come first', async () => {
  const { out } = await checked('order.edn', GAPS, '--json');
  const { verdicts } = JSON.parse(out) as { verdicts: Verdict[] };
  expect(verdicts.map(({ checker }) => checker)).toEqual(['list-append', 'crashes', 'vacuity']);
});

const FOUND = [
  '{"process":0,"type":"invoke","f":"txn","value":[["r",1,null],["r","x",null]]}',
  '{"process":0,"type":"ok","f":"txn","value":[["r",1,4],["r","x",0]]}',
  '{"process":0,"type":"invoke","f":"txn","value":[["w",1,5]]}',
  '{"process":0,"type":"ok","f":"txn","value":[["w",1,5]]}',
  '{"process":0,"type":"invoke","f":"txn","value":[["r",1,null]]}',
  '{"process":0,"type":"ok","f":"txn","value":[["r",1,5]]}',
];

test('transactions may find what registers held at first, one value in all or one in each', async () => {
  const all = await checked('found.jsonl', FOUND, '--initial', '0', '--initial-keys', '{"1":4}');
  expect(all.out).toContain('✓ rw-register');
  const other = await checked('found.jsonl', FOUND, '--initial-keys', '{"1":3,"x":0}');
  expect(other.out).toContain('T1 read key 1 = 4');
  const stale = [...FOUND.slice(2), ...FOUND.slice(0, 2)];
  const late = await checked('stale.jsonl', stale, '--initial-keys', '{"1":4,"x":0}');
  expect(late.code).toBe(1);
  expect(late.out).toContain('read-your-writes-violation');
});

test('flags about initial values that fit nothing are refused', async () => {
  const list = await checked('gaps.edn', GAPS, '--initial', '1');
  expect(list).toMatchObject({ code: 64, err: expect.stringContaining('cannot start with 1') });
  const keys = await checked('gaps.edn', GAPS, '--model', 'register', '--initial-keys', '{}');
  expect(keys).toMatchObject({ code: 64, err: expect.stringContaining('--initial-keys') });
});

test('the folder of a Jepsen run stands for its history, or else for those of its keys', async () => {
  const run = temporary('run');
  const write = (value: string) => [
    `{:process 0 :type :invoke :f :write :value ${value}}`,
    `{:process 0 :type :ok :f :write :value ${value}}`,
  ];
  const read = (asked: string, found: string) => [
    `{:process 0 :type :invoke :f :read :value ${asked}}`,
    `{:process 0 :type :ok :f :read :value ${found}}`,
  ];
  for (const [key, found] of [
    ['1', '5'],
    ['2', 'nil'],
  ] as const) {
    mkdirSync(join(run, 'independent', key), { recursive: true });
    const lines = [...write('5'), ...read('nil', found)];
    writeFileSync(join(run, 'independent', key, 'history.edn'), lines.join('\n'));
  }
  const single = await momus('check', run);
  expect(single.code).toBe(1);
  expect(single.out).toMatch(
    /independent\/1\/history.edn: 4 events.*\n\n✓ valid[\s\S]*independent\/2\/history.edn: 4 events.*\n\n✗ stale-read/,
  );
  const lines = [
    ...write('[1 5]'),
    ...read('[1 nil]', '[1 5]'),
    ...write('[2 5]'),
    ...read('[2 nil]', '[2 nil]'),
  ];
  writeFileSync(join(run, 'history.edn'), lines.join('\n'));
  const whole = await momus('check', run);
  expect(whole.code).toBe(1);
  expect(whole.out).toMatch(/run\/history.edn: 8 events, detected as registers\n\n✗ stale-read/);
  const empty = await momus('check', join(run, 'independent'));
  expect(empty).toMatchObject({ code: 64, err: expect.stringContaining('contains neither history.edn') });
});

test('a history is read from standard input, and from a pipe', async () => {
  const main = join(ROOT, 'dist/src/cli/main.js');
  const input = GAPS.join('\n');
  const env = { NO_COLOR: '1' };
  const given = await execa(process.execPath, [main, 'check', '-'], { input, env, reject: false });
  expect(given).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('-: 4 events') });
  const piped = `cat "${temporary('gaps.edn')}" | "${process.execPath}" "${main}" check /dev/stdin --json`;
  writeFileSync(temporary('gaps.edn'), input);
  const { stdout } = await execa({ shell: '/bin/sh', env, reject: false })`${piped}`;
  expect(JSON.parse(stdout)).toMatchObject({ file: '/dev/stdin', valid: false });
});

const TINY = ['--accept', 'nothing-checked=a tiny history'];

test('whether values are tuples is as the user says', async () => {
  const lines = [
    '{"process":0,"type":"invoke","f":"write","value":["k",1]}',
    '{"process":0,"type":"ok","f":"write","value":["k",1]}',
    '{"process":0,"type":"invoke","f":"read","value":["j",null]}',
    '{"process":0,"type":"ok","f":"read","value":["j",null]}',
  ];
  expect((await checked('tuples.jsonl', lines, ...TINY)).code).toBe(0);
  expect((await checked('tuples.jsonl', lines, '--tuples', 'no')).code).toBe(1);
});

test('a value that nobody wrote, and a lock with two holders, come with the flags that may explain them', async () => {
  const event = (process: number, type: string, f: string, value: unknown) =>
    JSON.stringify({ process, type, f, value });
  const read = [event(0, 'invoke', 'read', null), event(0, 'ok', 'read', 0)];
  const write = [event(0, 'invoke', 'write', 3), event(0, 'ok', 'write', 3)];
  const early = await checked('zero.jsonl', [...read, ...write]);
  expect(early.out).toContain("declare it: --initial '0'");
  expect((await checked('zero.jsonl', [...read, ...write], '--initial', '0', ...TINY)).code).toBe(0);
  expect((await checked('zero.jsonl', [...write, ...read])).out).not.toContain('--initial');
  const holders = [0, 1].flatMap((p) => [
    event(p, 'invoke', 'acquire', null),
    event(p, 'ok', 'acquire', null),
  ]);
  expect((await checked('lock.jsonl', holders)).out).toContain('--model semaphore --initial 2');
  expect((await checked('lock.jsonl', holders, '--model', 'semaphore', '--initial', '2')).code).toBe(0);
});

test('a checker that would see reads alone is refused', async () => {
  const lines = ['invoke', 'ok'].flatMap((type) => [
    JSON.stringify({ process: 0, type, f: 'write', value: 1 }),
    JSON.stringify({ process: 1, type, f: 'read', value: type === 'ok' ? [1] : null }),
  ]);
  const { code, err } = await checked('reads.jsonl', lines, '--checker', 'set-full');
  expect(code).toBe(64);
  expect(err).toContain(
    'set-full compares reads with add, broadcast, but the history has no such operation; its functions are write, read',
  );
  expect((await checked('reads.jsonl', lines, '--checker', 'causal-reverse', ...TINY)).code).toBe(0);
});

test('the names of checkers may be written in capitals, as PRAM usually is', async () => {
  const lines = ['invoke', 'ok'].map((type) =>
    JSON.stringify({ process: 0, type, f: 'write', value: 1, key: 'x' }),
  );
  const [upper, lower] = [
    await checked('w.jsonl', lines, '--checker', 'PRAM', ...TINY),
    await checked('w.jsonl', lines, '--checker', 'pram', ...TINY),
  ];
  expect(upper).toEqual({ ...lower, code: 0 });
  const resolved = resolveSpec({ system: 'abd', checkers: ['PRAM'], seed: 1 }, registry);
  expect(resolved.checkers.map(({ name }) => name)).toContain(CATALOGUE.pram!.create().name);
});
