import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { NOT_STORED } from '../../../src/core/spec/secrets.ts';
import type { RunSummary } from '../../../src/findings/run-summary.ts';
import { registry } from '../../../src/run/registry.ts';
import {
  readAnswer,
  readChunk,
  readWhole,
  sentChunk,
  sentWhole,
} from '../../../src/search/campaign/queue/messages.ts';
import { onlySystemsIn } from '../../../src/search/campaign/queue/own-systems.ts';
import type { Chunk, WholeRun } from '../../../src/search/executor/chunk.ts';
import { temporaryFolder } from '../../histories/temporary.ts';

const temporary = temporaryFolder();
afterEach(() => vi.unstubAllEnvs());

const kill = { at: 5, kind: 'process/kill', node: 'n1' } as const;
const { spec } = resolveSpec({ system: 'spanner', seed: 1, script: { faults: [kill] } }, registry);
const chunk: Chunk = { testId: 'c0ffee', spec, seeds: [7, 'x'], untilInvalid: false };
const line: RunSummary = {
  ...{ testId: 'c0ffee', seed: 7, valid: false, fingerprint: 'f' },
  ...{ operations: 1, faults: 0, events: 3, nanos: 4, kinds: ['lost'] },
};
const overTheWire = (data: unknown) => JSON.parse(JSON.stringify(data));

test('a chunk comes out of the queue as it went in, to the nanosecond', () => {
  expect(readChunk(overTheWire(sentChunk(chunk)))).toEqual(chunk);
});

test.each([
  ['no chunk at all', { run: 'rm' }],
  [
    'settings that no spec has',
    { ...sentChunk(chunk), spec: { ...(sentChunk(chunk).spec as object), exec: 'x' } },
  ],
  [
    'sizes that no machine bears',
    { ...sentChunk(chunk), spec: { ...(sentChunk(chunk).spec as object), nodes: 1e9 } },
  ],
  ['seeds without end', { ...sentChunk(chunk), seeds: Array(100_000).fill(1) }],
])('a job with %s is refused', (_, job) => {
  expect(() => readChunk(overTheWire(job))).toThrow(/^invalid job: /);
});

test('of an answer nothing is used but what a campaign asked for', () => {
  const report = { line: { ...line, run: '../../elsewhere' }, took: 1, hasWhole: false };
  expect(readAnswer({ reports: [report], worker: 'w' }, chunk)).toEqual({
    reports: [{ ...report, line }],
    worker: 'w',
  });
});

test.each([
  ['nothing', undefined],
  ['another seed', { reports: [{ line: { ...line, seed: 8 }, took: 1, hasWhole: false }] }],
  ['another test', { reports: [{ line: { ...line, testId: 'other' }, took: 1, hasWhole: false }] }],
  ['the same run twice', { reports: [line, line].map((one) => ({ line: one, took: 1, hasWhole: false })) }],
  ['no number', { reports: [{ line: { ...line, events: '../x' }, took: 1, hasWhole: false }] }],
])('an answer with %s ends the campaign with a clear line', (_, answer) => {
  expect(() => readAnswer({ ...answer, worker: 'w' }, chunk)).toThrow(
    /^--queue: invalid response from a worker .*another program/,
  );
});

test('a whole run is taken only for the test that it was asked for, since it is stored under its name', () => {
  const outcome = {
    ...{ spec: { ...spec, seed: 7 }, valid: false, verdicts: [], beyond: [], fingerprint: 'f', counts: {} },
  };
  const whole = overTheWire({ outcome, history: '' });
  expect(readWhole(whole, line, chunk)).toEqual(whole);
  const elsewhere = { ...whole, outcome: { ...whole.outcome, spec: { ...spec, system: '../../x' } } };
  expect(() => readWhole(elsewhere, line, chunk)).toThrow('a run of another test');
  expect(() => readWhole(undefined, line, chunk)).toThrow(/invalid response from a worker/);
});

test('messages have no secrets, and both ends restore them from their environment', () => {
  const systemParameters = { password: 'CANARY-1' };
  const variables = { MOMUS_SECRET_PASSWORD: NOT_STORED, API_TOKEN: 'CANARY-2' };
  const secret: Chunk = {
    ...chunk,
    spec: { ...spec, systemParameters, variables },
    native: { parameters: systemParameters, seen: [] },
  };
  const outcome = {
    spec: { ...secret.spec, seed: 7 },
    valid: false,
    verdicts: [],
    fingerprint: 'f',
    counts: {},
  };
  const whole = { outcome, history: '' } as unknown as WholeRun;
  const [job, result] = overTheWire([sentChunk(secret), sentWhole(whole)]);
  expect(JSON.stringify([job, result])).not.toContain('CANARY');
  vi.stubEnv('MOMUS_SECRET_PASSWORD', 'CANARY-1');
  expect(readChunk(job)).toMatchObject({ spec: { systemParameters }, native: secret.native });
  expect(readWhole(result, line, secret)).toEqual(whole);
});

test('a worker runs built-in systems, and files of its folder wherever links lead', () => {
  const [folder, outside] = [temporary('systems'), temporary('outside.mjs')];
  mkdirSync(folder);
  writeFileSync(join(folder, 'mine.mjs'), '');
  writeFileSync(outside, '');
  symlinkSync(outside, join(folder, 'link.mjs'));
  const specOf = (system: string, fields = {}) => ({ ...chunk.spec, system, ...fields });
  const builtIn = (system: string) => onlySystemsIn(undefined)(specOf(system));
  expect(builtIn('raft')).toBeUndefined();
  expect(builtIn(join(folder, 'mine.mjs'))).toMatch(/^runs built-in systems only, .*start it with --systems/);
  const own = (system: string, fields = {}) => onlySystemsIn(folder)(specOf(system, fields));
  expect(own('raft')).toBeUndefined();
  expect(own(join(folder, 'mine.mjs'))).toBeUndefined();
  for (const path of [outside, `${folder}/../outside.mjs`, join(folder, 'link.mjs')])
    expect(own(path)).toBe(
      `runs systems in ${realpathSync(folder)} only (--systems), and ${path} is ${realpathSync(outside)} there`,
    );
  for (const fields of [
    { systemParameters: { bin: outside } },
    { systemParameters: { version: outside } },
    { workload: outside },
    { checkers: [outside] },
    { upgradeFrom: outside },
    { nemeses: [{ name: outside, parameters: {} }] },
    { nemeses: [{ name: 'maintenance', parameters: { version: outside } }] },
    { script: { faults: [{ at: 0, kind: 'maintenance/upgrade', node: 'n1', version: outside }] } },
  ])
    expect(own('maelstrom', fields), JSON.stringify(fields)).toMatch(/^runs systems in /);
  for (const world of ['linux', 'running']) {
    expect(own('postgres', { world })).toMatch(/start it with --real-time/);
    expect(onlySystemsIn(undefined, true)(specOf('postgres', { world }))).toBeUndefined();
  }
  expect(own('maelstrom', { systemParameters: { bin: 'sh' } })).toMatch(/^cannot find /);
  expect(own(join(folder, 'none.mjs'))).toMatch(/^cannot find /);
  expect(() => onlySystemsIn(join(folder, 'mine.mjs'))).toThrow(/^--systems: .* is not a directory/);
});
