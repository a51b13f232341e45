// @module-tag slow
// @module-tag randomized
// @module-tag node-internals
import { appendFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { evidenceOf } from '../../../../src/core/spec/blind-spots.ts';
import type { Happening } from '../../../../src/core/world/happening.ts';
import { SECOND } from '../../../../src/core/world/nanos.ts';
import { whyNoVirtualTime } from '../../../../src/worlds/traced/support.ts';
import { EFFORT } from '../../../effort.ts';
import { keepProjects } from '../project.ts';
import { keyValueSystem } from './key-value.ts';
import { runServers } from './run-servers.ts';

keepProjects();

const POWER_LOSS = 'disk:kinds=lose-unsynced,interval=1s,duration=500ms';

const canTrace = (await whyNoVirtualTime()) === undefined;

describe('a server of one’s own in virtual time', () => {
  test('loses acknowledged writes with the power if it does not sync them, and none if it does', async () => {
    const careless = await runServers(keyValueSystem(), POWER_LOSS);
    expect(careless.found).toContain('stale-read');
    const careful = await runServers(keyValueSystem({ onWrite: 'fs.fsyncSync(file)' }), POWER_LOSS);
    expect(careful.outcome.valid).toBe(true);
    expect(careful.noticed.filter(({ f }) => f === 'disk/lose-unsynced').length).toBeGreaterThan(2);
  });

  test('is reported with its line when an exception ends it, and started again', async () => {
    const { found, noticed } = await runServers(
      keyValueSystem({ onWrite: 'if (value === "7") throw new Error("unlucky")' }),
      '',
    );
    const crash = noticed.find(({ f }) => f === 'process/crash');
    expect(crash).toMatchObject({
      node: 'n1',
      error: 'Error: unlucky',
      value: { process: 'server', code: 1 },
    });
    expect(crash?.value).toMatchObject({ at: expect.stringMatching(/^server\.cjs:14:/) });
    expect(noticed.map(({ f }) => f)).toContain('process/restart');
    expect(found).toContain('crashed');
  });

  test('is reported with what it last printed when it exits', async () => {
    const onWrite = 'if (value === "7") { console.log("no more room"); process.exit(3); }';
    const { noticed } = await runServers(keyValueSystem({ onWrite }), '');
    expect(noticed.find(({ f }) => f === 'process/exit')).toMatchObject({
      error: 'it last printed: no more room',
      value: { process: 'server', code: 3, log: ['listening', 'no more room'] },
    });
  });

  test('sends packets and prints lines that whoever listens hears', async () => {
    const heard: Happening[] = [];
    await runServers(keyValueSystem(), '', { timeLimit: SECOND }, { onHappening: (one) => heard.push(one) });
    expect(heard).toContainEqual(
      expect.objectContaining({ what: 'console', node: 'n1', text: 'listening\n' }),
    );
    expect(heard.some((one) => one.what === 'sent' && one.to === 'n1')).toBe(true);
  });
});

describe('a deployment in virtual time', () => {
  test('finds its files, and runs commands on its nodes before the servers start', async () => {
    const more = `
      files: () => ({ 'conf/greeting.txt': 'hello' }),
      async bootstrap(cluster) {
        const read = "console.log(require('fs').readFileSync('conf/greeting.txt', 'utf8'))";
        const said = await cluster.run('n1', ['node', '-e', read]);
        if (said !== 'hello\\n') throw new Error('it said ' + said);
        await cluster.start('n1', { bootstrap: true });
        await cluster.ready('n1');
      },`;
    const { outcome } = await runServers(keyValueSystem({ more }), '');
    expect(outcome.valid).toBe(true);
  });

  test.runIf(canTrace)('gives real programs their input', async () => {
    const more = `
      async bootstrap(cluster) {
        const said = await cluster.run('n1', ['sh', '-c', 'cat; echo and nothing more'], { input: 'hello\\n' });
        if (said !== 'hello\\nand nothing more\\n') throw new Error('it said ' + said);
        await cluster.start('n1', { bootstrap: true });
        await cluster.ready('n1');
      },`;
    const { outcome } = await runServers(keyValueSystem({ more }), '', { world: 'virtual' });
    expect(outcome.valid).toBe(true);
  });

  test('that never gets ready ends the run with what its server printed', async () => {
    const never = runServers(keyValueSystem({ more: 'ready: async () => false' }), '');
    await expect(never).rejects.toThrow(/n1 was not ready within 5s: .*its log ends\n {2}server: listening/);
  });

  test('whose clients throw where nobody catches it is checked, but cannot pass', async () => {
    const more = `newClient: () => ({
      async open() { setTimeout(() => { throw new Error('from a timer'); }, 1); },
      invoke: () => new Promise(() => {}),
      async close() {},
    })`;
    const { outcome } = await runServers(keyValueSystem({ more }), '');
    expect(outcome.valid).toBe('unknown');
    expect(outcome.verdicts.find(({ checker }) => checker === 'clients')?.reason).toMatch(
      /^a client threw an uncaught exception at .*: Error: from a timer at \S+:\d+:\d+$/,
    );
    expect(outcome.counts.operations).toBeGreaterThan(0);
  });

  test('is refused where its servers are no Node programs', async () => {
    const more = "processes: () => [{ name: 'server', command: ['/usr/bin/etcd'] }]";
    await expect(runServers(keyValueSystem({ more }), '')).rejects.toThrow(
      "key-value can't be deployed in the sim world, which runs only Node programs; supported worlds: virtual, linux",
    );
  });
});

describe('antietcd in virtual time', () => {
  test.each(EFFORT > 1 ? [1, 3, 4] : [1])('passes without faults, seed %i', async (seed) => {
    const { outcome } = await runServers('antietcd', '', { seed, nodes: 3, timeLimit: 2 * SECOND });
    expect(outcome.valid).toBe(true);
    expect(outcome.counts.ok).toBeGreaterThan(80);
  });
});

test('a server that fails an assertion in every boot did not come up', async () => {
  const more = `processes: () => [{ name: 'server', command: ['node', '-e', 'require("node:assert")(1 > 2)'] }],`;
  await expect(runServers(keyValueSystem({ more }), '')).rejects.toMatchObject({ name: 'StartError' });
});

test('a server that fails an assertion in only some boots has crashed', async () => {
  const system = keyValueSystem({});
  appendFileSync(join(dirname(system), 'server.cjs'), '\nrequire("node:assert")(Math.random() > 0.3);');
  const found = new Set<string>();
  for (let seed = 1; seed < 20 && found.size === 0; seed++)
    for (const kind of (await runServers(system, '', { seed, nodes: 1, timeLimit: SECOND })).found)
      found.add(kind);
  expect([...found]).toEqual(['crashed']);
});

test.each([
  ['AssertionError: lost', ['crashed']],
  ['shop.OutOfStock: 7', ['crashed']],
  ['BrokenPipeError: [Errno 32] Broken pipe', []],
])('a thread that dies of "%s" in a run without faults has the anomalies %j', async (error, anomalies) => {
  const lines = ['Exception in thread scrub:', 'Traceback (most recent call last):', '  File "a.py"', error];
  const onWrite = `if (!globalThis.hasDied) for (const line of ${JSON.stringify(lines)}) console.error(line); globalThis.hasDied = true;`;
  expect((await runServers(keyValueSystem({ onWrite }), '', { timeLimit: SECOND })).found).toEqual(anomalies);
});

test('the trace names a leader only until polling ends', async () => {
  const roles: unknown[] = [];
  const onHappening = (happening: Happening) => {
    if (happening.what === 'state') roles.push(happening.changed.leads);
  };
  await runServers(
    keyValueSystem({ more: 'leads: async () => true,' }),
    'kill:interval=9s',
    { timeLimit: 1e9, rate: 5 },
    { onHappening },
  );
  expect([roles[0], roles.at(-1)]).toEqual([true, 'unknown']);
});

test('a run in which no update succeeds has checked no guarantee', async () => {
  const invoke = `async invoke({ f }) { return f === 'read' ? { type: 'ok', value: null } : { type: 'fail', error: 'no' }; }`;
  const more = `newClient: () => ({ async open() {}, ${invoke}, async close() {} }),`;
  const { outcome } = await runServers(keyValueSystem({ more }), '', { timeLimit: 1e9, rate: 20 });
  expect(evidenceOf(outcome.verdicts).guarantees).toEqual({ linearizable: false });
});

test.each([
  ['signal', ['crashed']],
  ['signal: null', []],
])('a fetch with { %s } that times out', async (option, found) => {
  // The server never responds to a write, and exits when the write's connection closes.
  const system = keyValueSystem({
    onWrite: "return request.socket.on('close', () => process.exit(3))",
    more: `newClient: ({ nodes: [{ address }] }) => ({
      async open() {},
      async invoke({ f, signal }) {
        if (f === 'write') await fetch('http://' + address + ':8080/', { method: 'PUT', body: '1', ${option} });
        return { type: 'ok', value: null };
      },
      async close() {},
    }),`,
  });
  const judged = await runServers(system, '', {
    timeLimit: 1e9,
    timeout: 2e8,
    recovery: 0,
    concurrency: 1,
    rate: 10,
  });
  expect(judged.found.filter((kind) => kind === 'crashed').slice(0, 1)).toEqual(found);
});
