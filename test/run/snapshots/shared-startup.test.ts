// @module-tag slow
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { fingerprint } from '../../../histories/fingerprint.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import type { Seed } from '../../../src/core/world/random.ts';
import { performTest } from '../../../src/run/perform/perform-test.ts';
import { registryWith } from '../../../src/run/user-files/registry-with.ts';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { momus } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { endOwnWorkers } from './processes.ts';

const SERVER = `import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
appendFileSync('log', Math.random() + ' ');
createServer((socket) => {
  appendFileSync('log', Math.random() + ' ');
  socket.on('error', () => {}).end(readFileSync('log'));
}).listen(80);`;

/** The beginnings of tests, each with the number of calls that its seeds share. */
const STARTUPS: Readonly<Record<string, readonly [code: string, shared: number | undefined]>> = {
  'awaited calls': [
    `await a.start('server.mjs'); await b.run('job.mjs'); await b.start('server.mjs', 'b');`,
    3,
  ],
  'a final command': [`await a.start('server.mjs'); await b.run('job.mjs');`, 1],
  'a final program that does not listen': [`await a.start('server.mjs'); await b.start('job.mjs');`, 1],
  'a second instance': [`await a.start('server.mjs'); await b.start('server.mjs');`, 1],
  'concurrent starts': [`await Promise.all([a.start('server.mjs'), b.start('server.mjs', 'b')]);`, undefined],
  'a timer beside a start': [`await Promise.all([a.start('server.mjs'), sleep(1)]);`, undefined],
  'a request': [`await a.start('server.mjs'); await read(); await b.start('server.mjs', 'b');`, 1],
  'a fault': [`await a.start('server.mjs'); await network.cut('b'); await b.start('server.mjs', 'b');`, 1],
  'a draw with random()': [`random(); await a.start('server.mjs');`, undefined],
  'a draw with crypto': [`crypto.randomUUID(); await a.start('server.mjs');`, undefined],
};

const TESTS = `import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { test, host, network, random, record, sleep } from 'momus/test';

const read = async () => (await text(connect(80, 'a'))).trim().split(' ');
const shared = { slowStart: true };
${Object.entries(STARTUPS)
  .map(
    ([name, [code]]) =>
      `test('${name}', shared, async () => { const [a, b] = [host('a'), host('b')]; ${code} });`,
  )
  .join('\n')}

async function exercise() {
  const draws = [random(), Math.random()];
  await record('draw', null, async () => [...(await read()), ...draws]);
  await host('a').losePower();
}

const starting = (program) => async () => {
  await host('a').start(program);
  await exercise();
};
test('simulated', shared, starting('server.mjs'));
test('retried under tracing', shared, starting('native.mjs'));
test('small', starting('server.mjs'));
test('large', starting('large.mjs'));
test('large, but separate', { slowStart: false }, starting('large.mjs'));

test('traced', shared, async () => {
  await host('a').run('/bin/sh', '-c', 'echo -n > log');
  await host('a').start('server.mjs');
  await host('a').run('/bin/bash', '-c', 'echo -n "$RANDOM " >> log');
  await exercise();
});

test('traced later', shared, async () => {
  await host('a').start('server.mjs');
  await host('b').run('/bin/true');
  await exercise();
});

test('sometimes fails', shared, async () => {
  await host('a').start('server.mjs');
  assert.ok((await read())[1] < 0.5);
});`;

const FILES = {
  'server.mjs': SERVER,
  'large.mjs': `${SERVER}\n// ${'x'.repeat(6e6)}`,
  'native.mjs': `import { execFileSync } from 'node:child_process';\nexecFileSync('/bin/uname');\n${SERVER}`,
  'job.mjs': '',
  'a.test.mjs': TESTS,
};

const hasSnapshots = (await whyNoVirtualTime()) === undefined && process.arch === 'x64';
const temporary = temporaryFolder();
let directory: string;
let file: string;

beforeAll(() => {
  directory = temporary('project');
  mkdirSync(directory);
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(directory, name), text);
  file = join(directory, 'a.test.mjs');
});

async function run(workload: string, seed: Seed, snapshots?: 'boot') {
  const input = { system: file, workload, seed };
  const performed = await performTest(resolveSpec(input, await registryWith(input)), { snapshots });
  // `redaction` holds a closure and a second copy of the other fields.
  const { history, isFromSnapshot = false, redaction: _, ...result } = performed;
  const events = [...history];
  const draws = events.find(({ type, f }) => type === 'ok' && f === 'draw')?.value as unknown[];
  const { sharedStarts } = result as { sharedStarts?: number };
  return { ...result, sharedStarts, draws, fingerprint: fingerprint(history), isFromSnapshot };
}

test.each(Object.entries(STARTUPS))('the shared part of a startup with %s', async (name, [, shared]) => {
  expect((await run(name, 4)).sharedStarts).toBe(shared);
});

test('a startup is shared if it is slow, unless the test says otherwise', async () => {
  const shared = [];
  for (const name of ['small', 'large', 'large, but separate'])
    shared.push((await run(name, 4)).sharedStarts);
  expect(shared).toEqual([undefined, 1, undefined]);
});

test('seeds of a group share the randomness of the startup, and no other', async () => {
  const draws: unknown[][] = [];
  for (const seed of [2, 3, 4, 16, 17]) draws.push((await run('simulated', seed)).draws);
  const distinct = (index: number) => new Set(draws.map((ofSeed) => ofSeed[index])).size;
  expect(draws[2]![0]).toBe(draws[3]![0]);
  expect([0, 1, 2, 3].map(distinct)).toEqual([4, 5, 5, 5]);
});

describe.runIf(hasSnapshots)('snapshots of a startup', { tags: ['needs-x64'] }, () => {
  beforeEach(endOwnWorkers);

  test.each(['simulated', 'traced'])('give the same runs as from time zero: %s', async (name) => {
    for (const seed of [5, 4, 17])
      expect(await run(name, seed, 'boot')).toEqual({ ...(await run(name, seed)), isFromSnapshot: true });
  });

  test('are taken after a program has been restarted under tracing', async () => {
    await run('retried under tracing', 4, 'boot');
    const expected = {
      ...(await run('retried under tracing', 5)),
      traced: ['native.mjs'],
      isFromSnapshot: true,
    };
    expect(await run('retried under tracing', 5, 'boot')).toEqual(expected);
  });

  test('are given up if the test later starts the first traced program of a host', async () => {
    await run('traced later', 4, 'boot');
    expect(await run('traced later', 5, 'boot')).toEqual(await run('traced later', 5));
  });
});

test('a failing seed of a batch records its shared startup, and replays', async () => {
  const store = join(directory, '.momus');
  const flags = ['--store', store, '--threads', '1', '--no-report'];
  const batch = await momus('test', file, '-t', 'sometimes fails', '--seed', '4', '--runs', '6', ...flags);
  const stored = readdirSync(join(store, 'runs'));
  expect([batch.code, stored.length > 0, stored.length < 6]).toEqual([1, true, true]);
  expect(readFileSync(join(store, 'runs', stored[0]!, 'spec.yaml'), 'utf8')).toContain('sharedStarts: 1');
  const { fingerprint: recorded } = JSON.parse(
    readFileSync(join(store, 'runs', stored[0]!, 'run.json'), 'utf8'),
  );
  const replay = await momus('replay', stored[0]!, '--store', store, '--json');
  expect([replay.code, JSON.parse(replay.out).fingerprint]).toEqual([1, recorded]);
});
