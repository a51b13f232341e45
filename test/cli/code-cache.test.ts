// @module-tag slow
import { mkdirSync, mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execaNode } from 'execa';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../histories/temporary.ts';
import { ROOT } from '../source-files.ts';

const temporary = temporaryFolder();

/** Loads a bundle in a new process, since V8 also caches scripts within a process. */
async function load(file: string): Promise<unknown> {
  const loader = join(dirname(file), 'load.mjs');
  writeFileSync(
    loader,
    `import { loadWithCodeCache } from ${JSON.stringify(join(ROOT, 'dist/src/cli/code-cache.js'))};
const { exports, isFromCache, saveCache } = loadWithCodeCache(process.argv[2]);
console.log(JSON.stringify({ answer: exports(), isFromCache }));
saveCache();`,
  );
  return JSON.parse((await execaNode(loader, [file], { nodeOptions: [] })).stdout);
}

function bundle(answer: number, file = join(mkdtempSync(temporary('bundle-')), 'bundle.cjs')): string {
  writeFileSync(file, `// ${answer}\nmodule.exports = () => ${answer};`);
  return file;
}

function cacheOf(file: string): string {
  return `${file}.${process.version}-${process.platform}-${process.arch}.cache`;
}

test('the code cache is used again, but not for a changed bundle of the same length', async () => {
  const file = bundle(1);
  expect(await load(file)).toEqual({ answer: 1, isFromCache: false });
  expect(await load(file)).toEqual({ answer: 1, isFromCache: true });
  expect(await load(bundle(2, file))).toEqual({ answer: 2, isFromCache: false });
});

test('a cache that V8 rejects is replaced', async () => {
  const file = bundle(1);
  writeFileSync(cacheOf(file), `// 1\n${'x'.repeat(200)}`);
  expect(await load(file)).toEqual({ answer: 1, isFromCache: false });
  expect(await load(file)).toEqual({ answer: 1, isFromCache: true });
});

test('a cache that cannot be read or written is skipped, and leaves no temporary file', async () => {
  const file = bundle(1);
  mkdirSync(cacheOf(file));
  expect(await load(file)).toEqual({ answer: 1, isFromCache: false });
  expect(readdirSync(dirname(file)).filter((name) => name.endsWith('.cache'))).toHaveLength(1);
});
