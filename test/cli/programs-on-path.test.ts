// @module-tag slow
import { chmodSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { expect, type TestContext, test } from 'vitest';
import { whatChanged } from '../../src/cli/commands/replay/what-changed.ts';
import { COMMIT, VERSION } from '../../src/version.ts';
import { whyNoVirtualTime } from '../../src/worlds/traced/support.ts';
import { projectWith } from '../worlds/hosts/project-with.ts';
import { keepProjects } from '../worlds/node/project.ts';
import { inProject } from './in-project.ts';
import { inShell, storedRun } from './in-shell.ts';

keepProjects();

const tracing = await whyNoVirtualTime();
const UNSUPPORTED = { default: tracing, sim: undefined } as const;
type World = keyof typeof UNSUPPORTED;

/** Skips where the machine lacks the world, and returns the arguments that run the test file in it. */
function testIn(world: World, { skip }: TestContext): string[] {
  skip(UNSUPPORTED[world] !== undefined, String(UNSUPPORTED[world]));
  return ['test', './it.test.mjs', ...(world === 'default' ? [] : ['--world', world])];
}

function projectOf(body: string): string {
  const text = `
import assert from 'node:assert/strict';
import { test } from 'momus/test';
test('it', async ({ host, record }) => { const box = host('box'); ${body} });`;
  const folder = projectWith([], { 'it.test.mjs': text });
  const tool = join(folder, 'node_modules/tool');
  script(join(tool, 'cli.js'), "#!/usr/bin/env node\nconsole.log('tool');");
  writeFileSync(join(tool, 'package.json'), '{ "version": "1.2.3" }');
  mkdirSync(join(folder, 'node_modules/.bin'));
  symlinkSync('../tool/cli.js', join(folder, 'node_modules/.bin/momus-tool'));
  return folder;
}

function script(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${text}\n`);
  chmodSync(path, 0o755);
}

const first = (folder: string) => ({ PATH: [folder, process.env.PATH].join(delimiter) });

test('the first program on the PATH runs, also for a shell, and is recorded', async (context) => {
  // Both names are in /usr/bin, which often has Node, too.
  const folder = projectOf(`
assert.equal((await box.run('uname')).stdout, 'mine\\n');
assert.equal((await box.run('sh', '-c', 'id; momus-tool')).stdout, 'mine\\ntool\\n');`);
  for (const name of ['uname', 'id']) script(join(folder, 'bin', name), '#!/bin/sh\necho mine');
  const { code, text } = await inShell(folder, first('bin'), ...testIn('default', context));
  expect(code, text).toBe(0);
  const { programs, momus, commit } = storedRun(folder).manifest;
  expect({ momus, commit }).toEqual({ momus: VERSION, commit: COMMIT });
  expect(programs).toContainEqual({
    name: 'uname',
    path: join(folder, 'bin/uname'),
    hash: expect.any(String),
  });

  expect(programs).toContainEqual(expect.objectContaining({ name: 'cli.js', version: '1.2.3' }));
});

test('in the sim world a command of node_modules/.bin runs', async (context) => {
  const folder = projectOf("assert.equal((await box.run('momus-tool')).stdout, 'tool\\n');");
  const { code, text, out } = await inProject(folder, ...testIn('sim', context), '--json');
  expect(code, text).toBe(0);
  expect(JSON.parse(out).programs).toContainEqual(expect.objectContaining({ version: '1.2.3' }));
});

test('a missing program is a usage error', async (context) => {
  const folder = projectOf("await box.run('no-such-program');");
  const { code, text } = await inShell(folder, first('/opt/mine'), ...testIn('default', context));
  expect(text).toMatch(/no program "no-such-program" on this machine; Momus searched .*: \/opt\/mine, /);
  expect(text).toContain(join(folder, 'node_modules/.bin'));
  expect(text).not.toContain('failed');
  expect(code).toBe(64);
});

test('a test that handles a missing program still fails for its own reasons', async (context) => {
  const folder = projectOf(
    "await assert.rejects(box.run('no-such-program')); assert.fail('a real violation');",
  );
  expect(await inProject(folder, ...testIn('sim', context))).toMatchObject({
    code: 1,
    text: expect.stringContaining('a real violation'),
  });
});

test('a replay names other versions of servers and other commits of Momus', () => {
  const etcd = (version: string) => ({
    ...{ momus: '0.3.0', node: 'v20.20.2', platform: { etcd: version } },
    programs: [{ name: 'etcd', path: '/bin/etcd', version, hash: version }],
  });
  expect(whatChanged(etcd('3.4'), etcd('3.5'), true)).toBe(
    'etcd has changed: it was 3.4 (/bin/etcd), and is now 3.5 (/bin/etcd)',
  );
  const built = (commit?: string) => ({ ...etcd('3.4'), commit });
  expect(whatChanged(built('a'.repeat(40)), built(`${'b'.repeat(40)}-dirty`), true)).toBe(
    'Momus has changed: it was recorded by 0.3.0 (commit aaaaaaaa), and this is 0.3.0 (commit bbbbbbbb-dirty)',
  );
  expect(whatChanged(built(), built('b'.repeat(40)), true)).toMatch(/^the cause is unknown/);
});
