// @module-tag slow
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { projectWith } from '../worlds/hosts/project-with.ts';
import { keepProjects } from '../worlds/node/project.ts';
import { momus } from './momus.ts';

keepProjects();

/** It overwrites a file, and then fails in the simulator, which cannot start native programs. */
const APP = `
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
writeFileSync(new URL('data.txt', import.meta.url), 'wiped');
execFileSync('/usr/bin/env', ['true']);
export const start = (port) => console.log('Server running: port', port);`;

async function run(command: string, options = '{}') {
  const folder = projectWith([], {
    'data.txt': 'mine',
    'app.mjs': APP,
    'app.test.mjs': `import { test } from 'momus/test'; import './app.mjs'; test('it', ${options}, () => {});`,
  });
  const args = command.split(' ').map((word) => (word.startsWith('./') ? join(folder, word) : word));
  return { ...(await momus(...args)), data: readFileSync(join(folder, 'data.txt'), 'utf8') };
}

test.each([
  'test ./app.mjs',
  'test ./app.mjs --world running',
  'test raft --workload ./app.mjs',
  'test raft --nemesis ./app.mjs',
  'test raft --checker ./app.mjs',
  'campaign ./app.mjs',
  'doctor ./app.mjs',
  'list ./app.mjs',
  'explain ./app.mjs',
])('%s rejects an application without running it', async (command) => {
  expect(await run(command)).toMatchObject({
    code: 64,
    data: 'mine',
    err: expect.stringMatching(/exports\s+"start"/),
  });
});

test.each([
  ['{}', 'auto', 64, 'mine'],
  ['{ running: {} }', 'sim', 64, 'mine'],
  ['{ running: {} }', 'auto', 0, 'wiped'],
  ['{}', 'running', 0, 'wiped'],
])(
  'a test with the options %s and --world %s exits with %i, and the real file is %s',
  async (options, world, code, data) => {
    expect(
      await run(`test ./app.test.mjs --world ${world} --store ./store --no-report`, options),
    ).toMatchObject({ code, data });
  },
);
