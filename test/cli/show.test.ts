import { cpSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import type { RunRecord } from '../../src/report/record/record.ts';
import { temporaryFolder } from '../histories/temporary.ts';
import { momus } from './momus.ts';

const temporary = temporaryFolder();
const ID = 'raft-stale-leader-read-6';

let store: string;
let tested: string;

beforeAll(async () => {
  store = temporary('store');
  const bug = ['raft', '--bug', 'stale-leader-read', '--time-limit', '8s', '--seed', '6'];
  tested = (await momus('test', ...bug, '--store', store)).out;
}, 60_000);

const show = (...argv: readonly string[]) => momus('show', ...argv, '--store', store);

const recordOf = async (run: string): Promise<RunRecord> => JSON.parse((await show(run, '--json')).out);

test('what a test printed can be seen again, of the newest run without its id', async () => {
  const { code, out } = await show();
  expect(code).toBe(1);
  expect(out.split('\n')[0]).toBe(
    'raft with stale-leader-read: workload register, nemesis partition, 5 nodes, seed 6',
  );
  const explained = tested.slice(tested.indexOf('✗'));
  expect(out).toContain(explained);
});

test('the record has the proof as data and the commands to type next', async () => {
  const { valid, findings, commands, run, seed } = await recordOf(ID);
  expect({ valid, run, seed }).toEqual({ valid: false, run: ID, seed: 6 });
  const [{ kind, operations, faults }] = findings as [RunRecord['findings'][number]];
  expect(kind).toBe('stale-read');
  expect(operations.map(({ f }) => f)).toEqual(['cas', 'read']);
  expect(faults[0]?.text).toContain(' | ');
  expect(commands).toEqual({
    replay: `momus replay ${ID} --store ${store}`,
    log: `momus replay ${ID} --store ${store} --log`,
    why: `momus why ${ID} --store ${store}`,
    shrink: `momus shrink ${ID} --store ${store}`,
    confirm: `momus test --spec ${join(store, 'runs', ID, 'spec.yaml')} --runs 100 --store ${store}`,
  });
});

test('stored runs are listed with what was found', async () => {
  expect((await momus('list', 'runs', '--store', store)).out).toBe(`✗  ${ID}  stale-read`);
  const { out } = await momus('list', 'runs', '--store', store, '--json');
  expect(JSON.parse(out)).toEqual([{ run: ID, valid: false, anomalies: ['stale-read'] }]);
});

test('a path names the same run as its id', async () => {
  expect(await recordOf(join(store, 'runs', ID))).toEqual(await recordOf(ID));
});

test('a name that is no run says what it is', async () => {
  mkdirSync(join(store, 'campaigns/nightly'), { recursive: true });
  expect((await show('nightly')).err).toContain('no run "nightly"');
  expect((await show('nightly')).err).toContain('it is a campaign; its failing runs are stored separately');
  expect((await show('package.json')).err).toContain('it is a file: momus check takes a history');
  expect((await show('x'.repeat(300))).err).toContain('no run "xxx');
  expect((await show('raft-stale-leader-read-7')).err).toContain(`did you mean "${ID}"?`);
});

test('a run that was cut short has no verdict, and says how far it came', async () => {
  const cut = temporary(ID);
  cpSync(join(store, 'runs', ID), cut, { recursive: true });
  for (const file of ['run.json', 'verdict.json']) rmSync(join(cut, file));
  const { code, out } = await show(cut);
  expect(code).toBe(2);
  expect(out).toContain('? unknown: the run was cut short, so nothing was checked');
  expect(out).toMatch(/[\d,]{3,} operations: /);
  const { valid, reason } = await recordOf(cut);
  expect({ valid, reason }).toEqual({
    valid: 'unknown',
    reason: 'the run was cut short, so nothing was checked',
  });
});
