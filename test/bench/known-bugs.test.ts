// @module-tag slow
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { EVALUATION_ROWS } from '../../bench/known-bugs/evaluation.ts';
import {
  controlOutcome,
  mutantOutcome,
  outcomeOf,
  type Search,
  unlabelledIn,
} from '../../bench/known-bugs/outcome.ts';
import { ROWS } from '../../bench/known-bugs/rows.ts';
import { saveUnlabelled } from '../../bench/known-bugs/unlabelled.ts';
import { readSpecFile } from '../../src/core/spec/file/read-spec.ts';
import { ETCD, TRACING } from '../suite/requirements.ts';
import { project } from '../worlds/node/project.ts';

const SIGNATURE = { anomaly: /^lost/, faults: [/kill/] };

function searchWith(seconds?: number, anomaly = 'lost: 7 is gone', faults = ['process/kill']): Search {
  const failures =
    seconds === undefined
      ? []
      : [{ run: 'r', seconds, workload: 'set', nodes: 3, anomalies: [{ text: anomaly, faults }] }];
  return { store: '', seconds: 60, runs: 5, decided: 5, failures };
}

test('a row is found if its median start finds the bug within the budget', () => {
  const of = (...searches: Search[]) => outcomeOf(searches, SIGNATURE, 60);
  expect(of(searchWith(30), searchWith(), searchWith(10))).toMatchObject({
    result: 'found',
    finds: 2,
    find: { seconds: 30 },
  });
  expect(of(searchWith(30), searchWith(), searchWith(61))).toMatchObject({ result: 'missed', finds: 1 });
  expect(of(searchWith(1, 'crashed: panic')).result).toBe('missed');
  expect(of(searchWith(1, undefined, ['network/cut'])).result).toBe('missed');
  expect(of({ ...searchWith(), decided: 0 }).result).toBe('inconclusive');
});

test('an anomaly does not count if another bug in the same run explains it', () => {
  const search = searchWith(1);
  const of = (unless: RegExp) => outcomeOf([search], { ...SIGNATURE, unless }, 60).result;
  expect([of(/^crashed/), of(/is gone/)]).toEqual(['found', 'missed']);
});

test('a control fails with the same bug in any start, and other anomalies are listed', () => {
  const of = (...searches: Search[]) => controlOutcome(searches, SIGNATURE, 60);
  expect(of(searchWith())).toBe('holds');
  expect(of(searchWith(), searchWith(5))).toBe('fails');
  expect(of(searchWith(5, 'crashed: panic'))).toBe('holds, but reports crashed');
  expect(of({ ...searchWith(), decided: 0 })).toBe('inconclusive');
});

test('no control is the affected version with the same settings', () => {
  expect(ROWS).toHaveLength(25);
  for (const { affected, control } of [...ROWS, ...EVALUATION_ROWS]) expect(control).not.toEqual(affected);
});

test('a signature can require a line in the log of a server', () => {
  const of = (log: RegExp) =>
    outcomeOf([searchWith(1)], { ...SIGNATURE, log }, 60, () => 'bad checksum').result;
  expect([of(/bad checksum/), of(/panic/)]).toEqual(['found', 'missed']);
});

test('a mutant is noticed only by a new symptom after a power loss', () => {
  const after = (anomaly: string, ...faults: string[]) =>
    searchWith(1, anomaly, ['disk/lose-unsynced', ...faults]);
  const of = (mutant: Search, unmutated = searchWith()) => mutantOutcome([mutant], [unmutated], 60).result;
  expect(of(after('lost: 7'))).toBe('found');
  expect(of(searchWith(1))).toBe('missed');
  expect(of(after('lost: 7', 'disk/eio'))).toBe('missed');
  expect(of(after('lost: 7'), after('lost: 8'))).toBe('missed');
  const crash = after('crashed: n1 crashed once: bad page 3');
  expect(of(crash, after('crashed: n2 crashed 3 times: bad page 41'))).toBe('missed');
  expect(of(crash, after('crashed: n1 crashed once: no log'))).toBe('found');
  expect(of(crash, { ...searchWith(), decided: 0 })).toBe('inconclusive');
  expect(mutantOutcome([crash], [searchWith()], 60, () => true).result).toBe('missed');
});

const canRun = [TRACING, ETCD].every((needed) => needed.isMet());

// Each commit finds and replays the bug of this row in test/e2e/readme.test.ts.
test.runIf(canRun)(
  'a row is found and replays, and a second call resumes',
  { timeout: 1_200_000, tags: ['nightly'] },
  async () => {
    const [row, seed] = ['10', '1'];
    const results = mkdtempSync(join(tmpdir(), 'momus-known-bugs-'));
    onTestFinished(() => rmSync(results, { recursive: true, force: true }));
    const script = join(import.meta.dirname, '../../dist/bench/known-bugs/index.js');
    const flags = ['--starts', '1', '--focus', '--no-control', '--results', results];
    const bench = () =>
      promisify(execFile)(process.execPath, [script, '--rows', row, '--seed', seed, ...flags]);
    const { stdout } = await bench();
    expect(stdout).toContain('1 of 1 found and replayed');
    expect((await bench()).stdout).toBe(stdout);
  },
);

test('the spec of a failure that matches no signature is saved, however late it came', () => {
  expect(unlabelledIn(searchWith(900), [{ anomaly: /^stale/ }, SIGNATURE])).toEqual([]);
  const [failure] = unlabelledIn(searchWith(900, 'crashed: no log'), [SIGNATURE]);
  const store = project({ 'runs/r/spec.yaml': 'system: etcd\nseed: 7\n' });
  const file = saveUnlabelled(store, failure!.run, 'known-bugs', join(store, 'saved'));
  expect(readSpecFile(file).data).toMatchObject({ system: 'etcd', seed: 7 });
});
