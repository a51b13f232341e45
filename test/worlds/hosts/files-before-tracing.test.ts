// @module-tag slow
import { execFileSync } from 'node:child_process';
import { copyFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runInWorker } from '../../../src/worlds/hosts/worker-process/run-in-worker.ts';
import { TRACING } from '../../suite/requirements.ts';
import { keepProjects } from '../node/project.ts';
import { failureOf } from './failure-of.ts';
import { projectWith } from './project-with.ts';

keepProjects();

const FILES = [
  'removed/deep/a',
  'emptied/a',
  'moved/deep/a',
  'was-directory/a',
  'was-file',
  'old',
  'new',
  'script',
];

const CHANGES = `
  import fs from 'node:fs';
  fs.writeFileSync('beside-store', 'written');
  process.chdir('data');
  for (const name of ['removed', 'emptied', 'was-directory', 'was-file', 'link']) fs.rmSync(name, { recursive: true });
  for (const name of ['emptied', 'was-file']) fs.mkdirSync(name);
  fs.writeFileSync('was-directory', 'a file');
  fs.linkSync('was-directory', 'was-file/hard-link');
  fs.renameSync('moved', 'arrived');
  fs.renameSync('new', 'old');
  fs.symlinkSync('script', 'link');
  fs.chmodSync('script', 0o755);`;

const LIST = `(grep -r . beside-store data; find data -printf '%p %y %l\\n'; find data -type f -perm -100 -o -type f -links 2) | LC_ALL=C sort`;

function projectFor(expected: string): string {
  const folder = projectWith([], {
    ...Object.fromEntries(FILES.map((path) => [`data/${path}`, path])),
    '.momus/index.jsonl': '',
    'change.mjs': CHANGES,
    'it.test.mjs': `
      import assert from 'node:assert/strict';
      import { test } from 'momus/test';
      test('it', async ({ host }) => {
        await host('a').run('change.mjs');
        assert.equal((await host('a').run('sh', '-c', ${JSON.stringify(LIST)})).stdout, ${JSON.stringify(expected)});
      });`,
  });
  symlinkSync('old', join(folder, 'data/link'));
  return folder;
}

test.runIf(TRACING.isMet())(
  'the first traced program sees all changes that simulated programs made to the project',
  async () => {
    const cwd = projectFor('');
    execFileSync(process.execPath, ['change.mjs'], { cwd });
    const native = execFileSync('sh', ['-c', LIST], { cwd, encoding: 'utf8' });
    expect(native).toContain('data/old:new');
    const file = join(projectFor(native), 'it.test.mjs');
    expect(failureOf(await runInWorker({ file, test: 'it', seed: 1, traced: 'as needed' }))).toBeUndefined();
  },
);

test.runIf(TRACING.isMet())('a running executable of the project cannot be opened for writing', async () => {
  const folder = projectWith([], {
    'it.test.mjs': `import { test } from 'momus/test';
      test('it', ({ host }) => host('a').run('./sh', '-c', 'true >> idle && true >> sh'));`,
  });
  for (const name of ['sh', 'idle']) copyFileSync('/bin/sh', join(folder, name));
  const result = await runInWorker({
    file: join(folder, 'it.test.mjs'),
    test: 'it',
    seed: 1,
    world: 'virtual',
  });
  expect(JSON.stringify(failureOf(result))).toContain('sh: Text file busy');
});
