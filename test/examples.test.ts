// @module-tag slow
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { blocksIn, contentOf, PAGES, textOf } from './docs/page.ts';
import { ROOT } from './source-files.ts';

/** The JavaScript and TypeScript files of a page. Earlier versions of a file get a prefix. */
function examplesOf(page: string): { readonly name: string; readonly text: string }[] {
  const blocks = blocksIn(textOf(page)).filter(({ language }) => /^[jt]s$/.test(language));
  return blocks.map((block) => {
    const isLast = blocks.findLast(({ file }) => file === block.file) === block;
    return { name: `${isLast ? '' : `line-${block.start}-`}${block.file}`, text: contentOf(block) };
  });
}

const options = (strict: boolean) => ({
  compilerOptions: {
    ...{
      module: 'nodenext',
      target: 'es2023',
      lib: ['es2023'],
      types: ['node'],
      noEmit: true,
      skipLibCheck: false,
    },
    ...{ strict, allowJs: true, checkJs: true, allowImportingTsExtensions: true },
  },
});

test('every example of the docs is understood by an editor, with the types of the package as it is published', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'momus-examples-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  mkdirSync(join(folder, 'node_modules/@types'), { recursive: true });
  symlinkSync(ROOT, join(folder, 'node_modules/momus'));
  for (const name of ['vitest', 'pg', '@types/pg', '@types/node'])
    symlinkSync(join(ROOT, 'node_modules', name), join(folder, 'node_modules', name));
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  let examples = 0;
  for (const page of PAGES) {
    const place = join(folder, page.replace(/\W/g, '-'));
    mkdirSync(place);
    for (const { name, text } of examplesOf(page)) {
      writeFileSync(join(place, name), text);
      examples++;
    }
  }
  // Who writes JavaScript says nothing of types.
  writeFileSync(
    join(folder, 'tsconfig.json'),
    JSON.stringify({ ...options(false), include: ['**/*.js', '**/*.mjs'] }),
  );
  writeFileSync(join(folder, 'strict.json'), JSON.stringify({ ...options(true), include: ['**/*.ts'] }));
  expect(examples).toBeGreaterThan(15);
  for (const config of ['tsconfig.json', 'strict.json']) {
    const { stdout } = await execa('node', [join(ROOT, 'node_modules/typescript/bin/tsc'), '-p', config], {
      cwd: folder,
      reject: false,
    });
    expect(stdout).toBe('');
  }
});
