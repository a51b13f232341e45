// @module-tag slow
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../histories/temporary.ts';
import { ROOT } from '../../source-files.ts';
import { type Behaviour, StandInEngine, withFiles } from './stand-in-engine.ts';

const temporary = temporaryFolder();
let projects = 0;

const testThat = (body: string) =>
  `import { test } from 'momus/test';\ntest('holds', async ({ host }) => { ${body} });\n`;

const FILES = {
  'package.json': { dependencies: { pg: '8' } },
  'package-lock.json': {},
  'plain.test.mjs': testThat(''),
  // The text is what counts, so the test needs no server to pass.
  'db.test.mjs': testThat("if (host === null) await host('db').start('postgres');"),
  'python.test.mjs': testThat("await host('ann').run('python3', 'client.py');"),
};

/** A project in which Momus decides as it does on a Mac. */
function project(behaviour: Behaviour = {}) {
  const cwd = realpathSync(withFiles(temporary(`project-${projects++}`), FILES));
  const engine = new StandInEngine(join(cwd, '.engine'), behaviour);
  const env = { PATH: engine.folder, HOME: cwd, NO_COLOR: '1', MOMUS_CONTAINER: 'as-needed', COMMIT: 'off' };
  const momus = (...args: string[]) =>
    execa(process.execPath, [join(ROOT, 'dist/src/cli/main.js'), ...args], {
      cwd,
      env: { ...env, NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE },
      extendEnv: false,
      reject: false,
    });
  return { cwd, engine, momus };
}

const ofMomus = (calls: string[][]) => calls.findLast((call) => call[0] === 'exec')!;
const ofContainer = (calls: string[][]) =>
  calls
    .findLast((call) => call[0] === 'run')!
    .slice(0, -1)
    .join(' ');
const ARM = { info: { Architecture: 'aarch64', OperatingSystem: 'OrbStack' } };

test('what the simulator can run asks no engine', async () => {
  const { engine, momus } = project();

  expect((await momus('test', 'plain.test.mjs')).stdout).toContain('holds');
  expect(engine.takeCalls()).toEqual([]);
});

test('a test with PostgreSQL gets an image with it and packages for Linux, once, and its exit code', async () => {
  const { cwd, engine, momus } = project({ ends: 1 });
  const first = await momus('test', 'db.test.mjs', '--seed', '3');
  expect([first.exitCode, first.stdout]).toEqual([1, 'said in the container']);
  const calls = engine.takeCalls();
  expect(calls.find(([verb]) => verb === 'build')!.at(-1)).toContain(
    '--no-install-recommends iproute2 postgresql',
  );
  expect(calls.some((call) => call.includes('ci') && call.includes(cwd))).toBe(true);
  expect(ofMomus(calls).slice(-4)).toEqual(['test', 'db.test.mjs', '--seed', '3']);
  // Its value stands in no command line.
  expect(ofMomus(calls)).toContain('COMMIT');
  expect(ofContainer(calls)).toContain(`type=bind,source=${cwd},target=${cwd} `);
  expect(ofContainer(calls)).toMatch(new RegExp(`type=volume,source=[\\w-]+,target=${cwd}/node_modules`));
  expect(ofContainer(calls)).toMatch(/--cap-drop ALL .*--network none/);
  expect(ofContainer(calls)).not.toMatch(/--cap-add|--device|--privileged|docker\.sock|\.npmrc/);

  expect((await momus('test', 'db.test.mjs')).stderr).toBe('');
  expect(engine.takeCalls().filter((call) => call[0] === 'build' || call.includes('ci'))).toEqual([]);
});

test('the linux world gets its devices and servers, and a store elsewhere is mounted by itself', async () => {
  const { cwd, engine, momus } = project();
  const store = `${cwd}-store`;
  expect((await momus('test', 'etcd', '--world', 'linux', '--store', store)).exitCode).toBe(0);
  const calls = engine.takeCalls();
  expect(calls.find(([verb]) => verb === 'build')!.at(-1)).toContain('etcd-server');
  expect(ofContainer(calls)).toMatch(/--user 0:0 .*--cap-add SYS_ADMIN .*--device \/dev\/net\/tun/);
  expect(ofContainer(calls)).toContain(`source=${store},target=${store} `);
  expect(ofContainer(calls)).not.toContain('seccomp');
});

test('a spec that names a real program is replayed in the container', async () => {
  const { cwd, engine, momus } = project();
  withFiles(cwd, {
    'saved/one.yaml': 'system: ./plain.test.mjs\nseed: 1\ntraced: [redis]\n',
  });

  expect((await momus('replay', 'saved/one.yaml')).stdout).toBe('said in the container');
  expect(
    engine
      .takeCalls()
      .find(([verb]) => verb === 'build')!
      .at(-1),
  ).toContain('redis-server');
});

test('an engine whose processor the tracer refuses says so before anything is built, and what works', async () => {
  const { engine, momus } = project({ ...ARM, tracing: 'not on this processor' });
  const { exitCode, stderr } = await momus('test', 'python.test.mjs');
  expect(exitCode).toBe(64);
  expect(stderr).toContain('python3: no virtual time in docker 27.4.0 (OrbStack): not on this processor');
  expect(stderr).toContain('--world linux runs the real programs');
  expect(engine.takeCalls().filter(([verb]) => verb === 'build' || verb === 'exec')).toEqual([]);
});

test('without an engine, emulators replace the servers', async () => {
  const { momus } = project({ down: 'Cannot connect to the Docker daemon' });
  expect((await momus('test', 'db.test.mjs')).stderr).toContain('emulators run instead');
});

test('an engine that dies gives no verdict', async () => {
  const { exitCode, stderr } = await project({ ends: 'engine' }).momus('test', 'etcd');
  expect([exitCode, stderr]).toEqual([
    70,
    expect.stringContaining('the container stopped before the command finished'),
  ]);
});

test('the debugger of a container is offered on the loopback interface only', async () => {
  const { cwd, momus } = project();
  withFiles(cwd, { 'one.yaml': 'system: ./plain.test.mjs\nseed: 1\ntraced: [redis]\n' });
  const { exitCode, stderr } = await momus('replay', 'one.yaml', '--inspect=0.0.0.0:9229');
  expect([exitCode, stderr]).toEqual([64, expect.stringContaining('only on 127.0.0.1')]);
});
