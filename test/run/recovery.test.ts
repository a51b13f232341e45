// @module-tag slow

import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { CONTINUED } from '../../histories/stuck-events.ts';
import { evidenceOf } from '../../src/core/spec/blind-spots.ts';
import type { SpecInput } from '../../src/core/spec/schema.ts';
import { resolveSpec, runSpec } from '../../src/index.ts';
import { judge } from '../../src/run/judging/judge.ts';
import { registryWith } from '../../src/run/user-files/registry-with.ts';
import { keepProjects } from '../worlds/node/project.ts';
import { keyValueSystem } from '../worlds/node/servers/key-value.ts';
import { runServers } from '../worlds/node/servers/run-servers.ts';

keepProjects();

const pauseAt = (at: number) =>
  ({ script: { faults: [{ at, kind: 'process/pause', node: 'n1' }] } }) as const;

interface Options extends Omit<SpecInput, 'seed'> {
  readonly liveness?: readonly unknown[];
  /** Further code of the servers. */
  readonly server?: string;
}

/**
 * Runs a store of three nodes, kept in its clients' process, with a fault after about one second. It rejects a request if
 * `rejects` holds, an expression of `f`, `key`, `node`, and `time` in seconds. It may also yield the error.
 */
async function run(rejects: string, { liveness = [], server = '', ...input }: Options = {}) {
  const more = `newClient: () => ({
    async open(node) { this.node = node; },
    async invoke({ f, key, value }) {
      const [{ node }, time] = [this, (Date.now() - (began ??= Date.now())) / 1e3];
      const error = ${rejects};
      if (error) return { type: 'fail', error: error === true ? 'unavailable' : error };
      return { type: 'ok', value: f === 'read' ? (state[key] ?? null) : (state[key] = value) };
    },
    async close() {},
  }),`;
  const system = keyValueSystem({ more });
  const source = readFileSync(system, 'utf8').replace(
    'liveness: []',
    `liveness: ${JSON.stringify(liveness)}`,
  );
  writeFileSync(system, `const state = {}; let began; ${source}`);
  writeFileSync(join(dirname(system), 'server.cjs'), server, { flag: 'a' });
  let isRepeated = false;
  const { outcome, found } = await runServers(
    system,
    '',
    {
      nodes: 3,
      rate: 60,
      timeLimit: 2e9,
      ...pauseAt(1e9),
      ...input,
    },
    { onRepetition: () => void (isRepeated = true) },
  );
  const { valid, verdicts, fingerprint, counts } = outcome;
  const [anomaly] = verdicts.flatMap(({ anomalies }) => anomalies);
  return {
    valid,
    found,
    anomaly,
    isRepeated,
    fingerprint,
    counts,
    guarantees: evidenceOf(verdicts).guarantees,
  };
}

const NO_WRITES = "time > 1.5 && f === 'write'";

test.each([{ fewSuccesses: true }, { liveness: ['progress'], timeout: 0.5e9 }])(
  'a cluster that only serves reads never recovered, with %j',
  async (options) => {
    const { found, anomaly } = await run(NO_WRITES, options);
    expect(found).toEqual(['never-recovered']);
    expect(anomaly!.message).toMatch(/^The system never recovered\. .* every write failed .* "unavailable"/);
  },
);

test('writes may take 100 seconds to work again', async () => {
  const rejects = `${NO_WRITES} && time < 100`;
  expect(await run(rejects, { liveness: ['progress'] })).toMatchObject({
    valid: true,
    guarantees: { progress: true },
  });
});

test.each([
  ['writes', `${NO_WRITES} && node === 'n2'`, 1e9],
  ['everything, after a fault at the very start,', "time > 1.5 && node === 'n2'", 0],
])('a node that rejects %s is named', async (_, rejects, at) => {
  expect((await run(rejects, pauseAt(at))).anomaly!.message).toMatch(/^n2 never recovered/);
});

test('followers that only redirect are not stuck, although each has led', async () => {
  const isFollower = "node !== (time < 1.2 ? 'n1' : time < 1.6 ? 'n2' : 'n3')";
  expect((await run(isFollower, pauseAt(0))).valid).toBe(true);
});

test('a node that has handed over all its shards is not stuck', async () => {
  const isNotOwner = "node !== { x0: 'n1', x1: 'n2', x2: time < 1.5 ? 'n3' : 'n1' }[key]";
  expect((await run(isNotOwner)).valid).toBe(true);
});

const FULL_DISK = { faults: [{ at: 1e9, kind: 'disk/enospc', node: 'n1' }] } as const;

test('a cluster that stays read-only after a full disk and a restart never recovered', async () => {
  expect((await run(NO_WRITES, { script: FULL_DISK })).found).toEqual(['never-recovered']);
});

test('a join whose last step keeps returning false is stuck', async () => {
  const more = 'members: { leave: async () => true, join: async () => true, afterStart: async () => false },';
  const { found } = await runServers(keyValueSystem({ more }), 'membership:interval=500ms', {
    nodes: 3,
    concurrency: 1,
    rate: 5,
    timeLimit: 2e9,
  });
  expect(found).toContain('membership-stuck');
});

/** Runs a collection, kept in its clients' process, that holds at most `capacity` elements. */
async function runBounded(
  workload: string,
  capacity: number,
  input: Omit<SpecInput, 'seed'> = {},
  error = 'full',
) {
  const more = `newClient: () => ({
    async open() {},
    async invoke({ f, value }) {
      if (f === 'read') return { type: 'ok', value: [...list] };
      if (f === 'dequeue') return list.length > 0 ? { type: 'ok', value: list.shift() } : { type: 'fail', error: 'empty' };
      return list.length < ${capacity} ? (list.push(value), { type: 'ok' }) : { type: 'fail', error: '${error}' };
    },
    async close() {},
  }),`;
  const system = keyValueSystem({ more });
  const serves = "serves: { set: ['add', 'read'], queue: ['enqueue', 'dequeue'] },";
  writeFileSync(system, `const list = []; ${readFileSync(system, 'utf8').replace(/serves: .*/, serves)}`);
  return (await runServers(system, '', { workload, rate: 20, timeLimit: 2e9, ...input })).outcome;
}

test.each([
  [15, 70, []],
  [1e9, 0, ['lost']],
])(
  'an eventual queue that delivers one element every %i s, after an outage of %i s, has the anomalies %j',
  async (delay, outage, anomalies) => {
    const more = `newClient: () => ({
    async open() {},
    async invoke({ f, value }) {
      const time = (Date.now() - (list.began ??= Date.now())) / 1e3;
      if (time > 2.5 && time < ${outage}) return { type: 'fail', error: 'unavailable' };
      if (f === 'enqueue') return list.push({ value, due: list.length > 2 ? list.at(-1).due + ${delay}e3 : Date.now() }), { type: 'ok' };
      return list[0]?.due <= Date.now() ? { type: 'ok', value: list.shift().value } : { type: 'fail', error: 'empty' };
    },
    async close() {},
  }),`;
    const system = keyValueSystem({ more });
    const source = readFileSync(system, 'utf8')
      .replace(/serves: .*/, "serves: { queue: ['enqueue', 'dequeue'] },")
      .replace('linearizable', 'eventual');
    writeFileSync(system, `const list = []; ${source}`);
    const { found } = await runServers(system, '', {
      workload: 'queue',
      workloadParameters: { enqueues: 0.8 },
      rate: 20,
      timeLimit: 2e9,
    });
    expect([...new Set(found)]).toEqual(anomalies);
  },
);

test('a bounded queue is not stuck', async () => {
  expect((await runBounded('queue', 3, { workloadParameters: { enqueues: 0.9 } })).valid).toBe(true);
});

test.each([
  ['the recovery check', 55, {}, 'rejected', 'may have filled the store'],
  ['the workload', 15, pauseAt(1e9), 'QUOTA_EXCEEDED', 'the system is full'],
])('a store that %s has filled is a blind spot', async (_, capacity, faults, error, doubt) => {
  const { valid, verdicts } = await runBounded('set', capacity, faults, error);
  expect(valid).toBe(true);
  expect(evidenceOf(verdicts).doubts).toContainEqual(expect.stringContaining(doubt));
});

/** Runs one server that rejects writes with `error` while `rejects` holds. `wasRestarted` tells whether it has found its data. */
function runRestarted(
  rejects: string,
  error: string,
  faults: typeof FULL_DISK.faults | readonly [],
  liveness = '[]',
) {
  const system = keyValueSystem({ onWrite: 'fs.fsyncSync(file)' });
  const edit = (path: string, from: string, to: string) =>
    writeFileSync(path, readFileSync(path, 'utf8').replace(from, to));
  const server = join(dirname(system), 'server.cjs');
  edit(server, 'const values', 'const wasRestarted = fs.existsSync(log), values');
  edit(server, "let value = '';", `if (${rejects}) return response.writeHead(503).end(); $&`);
  edit(system, 'await fetch(this.url + key, {', 'const { ok } = $&');
  edit(system, "return { type: 'ok' };", `return ok ? { type: 'ok' } : { type: 'fail', error: '${error}' };`);
  edit(system, 'liveness: []', `liveness: ${liveness}`);
  const kill = { at: 1.3e9, kind: 'process/kill', node: 'n1' } as const;
  return runServers(system, '', { rate: 20, timeLimit: 1.5e9, script: { faults: [...faults, kill] } });
}

test('a store that says "full" only after a fault never recovered', async () => {
  expect((await runRestarted('wasRestarted', 'full', [])).found).toEqual(['never-recovered']);
});

test('a disk error does not waive a declared bound that is also missed without it', async () => {
  const { outcome } = await runRestarted(
    'wasRestarted && process.uptime() < 8',
    'unavailable',
    FULL_DISK.faults,
    "[{ property: 'progress', given: 'always', within: 1e9 }]",
  );
  expect(outcome.verdicts.find(({ valid }) => valid === false)?.anomalies[0]?.message).toContain(
    'without its disk errors',
  );
});

test('a temporary error that reads like a full store is waited out', async () => {
  const { guarantees } = await run(`${NO_WRITES} && time < 40 && 'disk full'`, { liveness: ['progress'] });
  expect(guarantees).toMatchObject({ progress: true });
});

test('a full shard does not hide a stuck one', async () => {
  const { anomaly } = await run(`${NO_WRITES} && (key === 'x2' || 'full')`);
  expect(anomaly!.message).toContain('every write with the key "x2" failed');
});

test('stuck keys are named', async () => {
  const { anomaly } = await run(`${NO_WRITES} && key !== 'x1'`);
  expect(anomaly!.message).toContain('every write with the keys "x0" and "x2" failed');
});

test('a node that fails from the first fault on is compared with a run without faults', async () => {
  const { anomaly } = await run("time > 0.5 && node !== 'n1'", pauseAt(0));
  expect(anomaly!.message).toMatch(/^n2 and n3 never recovered.* In a run without faults/);
});

const jumpBy = (by: number) => ({ faults: [{ at: 1e9, kind: 'clock/step', node: 'n1', by }] }) as const;

test('a clock jump extends the bound by its size', async () => {
  const rejects = `${NO_WRITES} && time < 200`;
  expect((await run(rejects, { script: jumpBy(100e9) })).valid).toBe(true);
  expect((await run(rejects, { script: jumpBy(10e6) })).found).toEqual(['never-recovered']);
});

test('a majority must make progress only if the system declares that', async () => {
  const script = { faults: [{ at: 1e9, kind: 'process/kill', node: 'n1', forever: true }] } as const;
  const liveness = ['majority-progress'];
  expect((await run('time > 1.5', { script })).valid).toBe(true);
  expect((await run('time > 1.5', { script, liveness })).anomaly!.message).toContain(
    'With only a minority down (n1)',
  );
  expect(await run("time > 1.5 && node === 'n1'", { script, liveness })).toMatchObject({
    valid: true,
    guarantees: { 'majority-progress': true },
  });
});

/** From the third second to `until`, each server is busy and repeats a line. */
const busy = (until: number, index = '40') => `let rounds = 0;
  const spin = () => { if (++rounds % 500 === 0) console.log('installing snapshot', ${index}); if (process.uptime() < ${until}) fs.stat(log, spin); };
  setTimeout(spin, 2500);`;

test('a busy outage ends early as a livelock, with the repeated lines', async () => {
  const { found, anomaly, counts } = await run(NO_WRITES, { server: busy(1000) });
  expect(found).toEqual(['livelock']);
  expect(anomaly!.stack![0]).toMatch(/^n1, \d+ times: installing snapshot/);
  expect(counts.nanos).toBeLessThan(30e9);
});

test('a busy recovery whose log shows progress is no livelock', async () => {
  expect((await run('time > 1.5 && time < 7', { server: busy(7, 'rounds') })).valid).toBe(true);
});

test('a store that ignores the writes of the recovery check is not linearizable', async () => {
  const system = keyValueSystem({
    more: `newClient: () => ({
    async open() {},
    async invoke({ f, key, value }) {
      if (f !== 'read' && Date.now() - (state.began ??= Date.now()) < 2500) state[key] = value;
      return { type: 'ok', value: f === 'read' ? (state[key] ?? null) : value };
    },
    async close() {},
  }),`,
  });
  writeFileSync(system, `const state = {}; ${readFileSync(system, 'utf8')}`);
  const input = { system, seed: 1, rate: 20, timeLimit: 2e9, recovery: 0, settle: 1e9 };
  const test = resolveSpec(input, await registryWith(input));
  const { outcome, history } = await runSpec(test);
  const [anomaly] = outcome.verdicts.flatMap(({ anomalies }) => anomalies);
  expect(outcome.valid).toBe(false);
  expect(Math.max(...anomaly!.ops)).toBeGreaterThan(history.f.indexOf(history.fCode(CONTINUED)));
  expect(judge(test, { history, counts: {} }).valid).toBe(false);
});

test('an update that the recovery check repeats is no duplicate', async () => {
  const system = keyValueSystem({
    more: `newClient: () => ({
    async open() {},
    async invoke({ f, value }) {
      if (f === 'dequeue') return list.length > 0 ? { type: 'ok', value: list.shift() } : { type: 'fail', error: 'empty' };
      list.push(value);
      return Date.now() - (list.began ??= Date.now()) > 2500 && (list.lost = (list.lost ?? 0) + 1) < 4 ? { type: 'info' } : { type: 'ok' };
    },
    async close() {},
  }),`,
  });
  const serves = "serves: { queue: ['enqueue', 'dequeue'] },";
  writeFileSync(system, `const list = []; ${readFileSync(system, 'utf8').replace(/serves: .*/, serves)}`);
  const input = { workload: 'queue', rate: 20, timeLimit: 2e9, recovery: 0, settle: 1e9 };
  expect((await runServers(system, '', input)).outcome.valid).toBe(true);
});
