// @module-tag slow
// @module-tag serial
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runInRealTime } from '../../../../src/worlds/hosts/real-time/run-in-real-time.ts';
import { ROOT } from '../../../source-files.ts';
import { project } from '../../node/project.ts';

/** A shop that sells a seat, and says how often. */
async function shop(): Promise<number> {
  let sold = 0;
  const server: Server = createServer((request, response) => {
    if (request.method === 'POST') sold++;
    response.end(String(sold));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

const inProject = (options: string, body: string) => {
  const text = `
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync } from 'node:fs';
import http from 'node:http';
import { counter } from 'momus/checkers';
import { host, test } from 'momus/test';
const log = new URL('log', import.meta.url);
test('it', ${options}, async ({ network, faults, record, always, check, sleep, random }) => {${body}});`;
  return join(project({ 'a.test.mjs': text }), 'a.test.mjs');
};

const run = (file: string) => runInRealTime({ file, test: 'it', seed: 1 }, 'running');

test('names of hosts lead to where they run, and what is recorded is checked', async () => {
  const port = await shop();
  const file = inProject(
    `{ running: { hosts: { shop: '127.0.0.1:${port}' } } }`,
    `
  await host('shop').start('shop.mjs');
  const buy = () => record('add', 1, async () => void (await fetch('http://shop:3000/', { method: 'POST' })));
  await Promise.all([host('ann').run(buy), host('bob').run(buy)]);
  const sold = await new Promise((resolve) =>
    http.get('http://shop/', (answer) => answer.setEncoding('utf8').on('data', resolve)));
  await record('read', null, () => Number(sold));
  await check(counter());`,
  );
  const { history, verdicts, thrown } = await run(file);
  expect(thrown).toBeUndefined();
  expect(history.length).toBe(6);
  expect(verdicts.map(({ checker, valid }) => [checker, valid])[0]).toEqual(['counter', true]);
});

test('a run that is to fail fast ends when a promise is broken', async () => {
  const file = inProject('{}', "always('it holds', false); await sleep('1 min');");
  const { endedBy, thrown } = await runInRealTime({ file, test: 'it', seed: 1, failFast: true }, 'running');
  expect([endedBy?.checker, thrown]).toEqual(['promises', undefined]);
});

test('a test that polls for something that never comes is ended with its line', async () => {
  const file = inProject('{}', '\n  for (;;) await sleep(50);');
  const { history } = await runInRealTime({ file, test: 'it', seed: 1, timeLimit: 3e8 }, 'running');
  const failure = Array.from(history).at(-1)!;
  expect(failure.error).toContain('the test has not ended after 300ms');
  expect(failure.value).toMatchObject({ at: expect.stringMatching(/^a\.test\.mjs:9:/) });
});

test('a test that ends after its time limit has failed', async () => {
  const file = inProject('{}', 'await sleep(100);');
  const { history } = await runInRealTime({ file, test: 'it', seed: 1, timeLimit: 1e6 }, 'running');
  expect(Array.from(history, ({ error }) => error)).toEqual(['the test has not ended after 1ms']);
});

test('what a test leaves behind when it ends counts as in the simulator', async () => {
  const failureOf = async (body: string) => {
    const { history } = await run(
      inProject("{ running: { hosts: { db: '127.0.0.1:1' }, kill: 'true' } }", body),
    );
    const { f, value, error } = Array.from(history).at(-1) ?? {};
    return [f, (value as { how?: string; what?: string }).how ?? (value as { what?: string }).what, error];
  };
  expect(await failureOf('process.exitCode = 3;')).toEqual([
    'test/failed',
    undefined,
    'the test set process.exitCode to 3',
  ]);
  expect(await failureOf("void Promise.reject(new Error('no'));")).toEqual([
    'test/failed',
    'unhandled rejection in a.test.mjs (is an await missing?)',
    'Error: no',
  ]);
  expect(await failureOf("faults({ for: '1 h', kill: true });")).toEqual([
    'test/unfinished',
    'faults(...)',
    undefined,
  ]);
});

test('errors that come only of taking the hosts away are not the test’s', async () => {
  const late = "() => void Promise.reject(new Error('late'))";
  const options = `{ running: { hosts: { db: '127.0.0.1:1' }, pause: 'true', resume: ${late} } }`;
  const { thrown, history } = await run(inProject(options, "await host('db').pause();"));
  expect([thrown, Array.from(history, ({ f }) => f)]).toEqual([
    undefined,
    ['process/pause', 'process/pause'],
  ]);
});

test('faults are the user’s own commands, and are undone', async () => {
  const [one, two] = [await shop(), await shop()];
  const file = inProject(
    `{ running: {
    hosts: { shop: '127.0.0.1:${one}', db: '127.0.0.1:${two}' },
    kill: 'echo kill {host} {address} >> log',
    pause: 'echo pause {host} >> log',
    resume: (host) => appendFileSync('log', 'resume ' + host + '\\n'),
    cut: 'echo cut {host} from {other} >> log',
    heal: 'echo heal {host} from {other} >> log',
  } }`,
    `
  process.chdir(import.meta.dirname ?? new URL('.', import.meta.url).pathname);
  await host('shop').kill();
  await host('shop').restart();
  await network.cut('shop', 'db', 'in');
  await faults({ for: '300 ms', 'pause:interval=100ms': ['db'] });
  assert.match(readFileSync('log', 'utf8'), /pause db\\nresume db/);
  await assert.rejects(network.reset('shop'), /there is no command for it; say one, as in running: { reset: /);
  await assert.rejects(faults({ clock: ['db'] }), /nemesis clock uses clock.*which the running world can't do/);
  host('db').pause();`,
  );
  const { thrown, history } = await run(file);
  expect(thrown).toBeUndefined();
  const log = readFileSync(join(dirname(file), 'log'), 'utf8')
    .trim()
    .split('\n');
  expect(log.slice(0, 3)).toEqual(['kill shop 127.0.0.1', 'kill shop 127.0.0.1', 'cut shop from db']);
  expect(log).toContain('heal shop from db');
  expect(log.at(-1)).toBe('resume db');
  expect(Array.from(history, ({ f }) => f)).toContain('network/cut');
});

test('a command that fails ends the test with what it printed', async () => {
  const port = await shop();
  const options = (kill: string) => `{ running: { hosts: { shop: '127.0.0.1:${port}' }, kill: '${kill}' } }`;
  const chance = inProject(
    options('echo no such thing >&2; exit 3'),
    "await faults({ for: '20 s', kill: true });",
  );
  expect((await run(chance)).thrown?.message).toBe(
    'kill: this command ended with exit code 3: echo no such thing >&2; exit 3\nno such thing',
  );
  const undone = inProject(
    `{ running: { hosts: { shop: '127.0.0.1:${port}' }, kill: 'true', start: 'exit 4' } }`,
    "await host('shop').kill();",
  );
  expect((await run(undone)).thrown?.message).toBe('start: this command ended with exit code 4: exit 4');
  const unknown = await run(inProject("{ running: { kil: 'x' } }", '')).catch(String);
  expect(unknown).toMatch('unknown setting "kil" in the test option "running" (did you mean "kill"?)');
  const nowhere = await run(inProject('{}', "await host('db').start('postgres');"));
  expect(nowhere.thrown?.message).toMatch('the running world does not start programs; specify where db runs');
});

test('a program that Momus has not started is told what to do in place of record', () => {
  const text =
    "import { always, record } from 'momus/test'; always('it runs', false); await record('sell', 1, () => {});";
  const program = ['--input-type=module', '--eval', text];
  const { stderr } = spawnSync(process.execPath, program, { cwd: ROOT, encoding: 'utf8' });
  expect(stderr).toContain('Momus has not started this program: let the test record what it asks of it');
});

test('a cut without another host means the one that was named', async () => {
  const [one, two] = [await shop(), await shop()];
  const options = `{ running: {
    hosts: { shop: '127.0.0.1:${one}', db: '127.0.0.1:${two}' },
    cut: (host) => appendFileSync(log, 'cut ' + host + '\\n'), heal: (host) => appendFileSync(log, 'heal ' + host + '\\n'),
  } }`;
  const file = inProject(
    options,
    `
  await network.cut('db');
  await network.heal();
  await network.cut('shop');
  await assert.rejects(network.cut('shop', 'db', 'in'), /can only cut a host off from all others/);`,
  );
  expect((await run(file)).thrown).toBeUndefined();
  expect(readFileSync(join(dirname(file), 'log'), 'utf8')).toBe('cut db\nheal db\ncut shop\nheal shop\n');
});
