// @module-tag slow
// A command's start takes about as long as its modules take to load, so these tests limit the modules instead of the time.
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { execaNode } from 'execa';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../histories/temporary.ts';
import { ROOT } from '../source-files.ts';

const temporary = temporaryFolder();

/** Runs the built command. Returns its output, and the files of the ES modules that it has loaded. */
async function started(...args: string[]): Promise<{ readonly out: string; readonly files: string[] }> {
  const [hooks, log] = [temporary('hooks.mjs'), temporary('loaded.txt')];
  writeFileSync(log, '');
  writeFileSync(
    hooks,
    `import { appendFileSync } from 'node:fs';
import { register } from 'node:module';
import { isMainThread } from 'node:worker_threads';
if (isMainThread) register(import.meta.url);
export function load(url, context, next) {
  if (url.startsWith('file:')) appendFileSync(${JSON.stringify(log)}, url + '\\n');
  return next(url, context);
}`,
  );
  const nodeOptions = ['--import', pathToFileURL(hooks).href];
  const { stdout } = await execaNode(join(ROOT, 'dist/src/cli/main.js'), args, {
    nodeOptions,
    reject: false,
  });
  const urls = readFileSync(log, 'utf8').trim().split('\n');
  return { out: stdout, files: urls.map((url) => fileURLToPath(url)) };
}

test('--help loads only the declarations of the commands', async () => {
  const { out, files } = await started('--help');
  expect(out).toContain('Debug a failure:');
  expect(files.length).toBeLessThan(100);
  expect(files.reduce((bytes, file) => bytes + statSync(file).size, 0)).toBeLessThan(270_000);
});
