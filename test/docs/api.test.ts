import { join } from 'node:path';
import { expect, test } from 'vitest';
import { entryPoints, exportsOf } from '../../catalogue/api-exports.ts';
import { ROOT } from '../source-files.ts';
import { textOf } from './page.ts';

const ENTRY_POINTS = entryPoints(ROOT);
const EXPORTS = exportsOf(ENTRY_POINTS);

/** The names that docs/api.md has headings for, in the section of an entry point. */
function documented(entryPoint: string): string[] {
  const sections = textOf('docs/api.md').split(/^## /m);
  const section = sections.find((text) => text.startsWith(`${entryPoint}\n`)) ?? '';
  return [...section.matchAll(/^#### `(\w+)`$/gm)].map(([, name = '']) => name).sort();
}

test.each(ENTRY_POINTS)(
  'docs/api.md lists exactly the exports of $name (npm run docs -- api)',
  ({ name }) => {
    const exported = EXPORTS.get(name)!.map((one) => one.name);
    expect(exported).not.toEqual([]);
    expect(documented(name)).toEqual(exported.sort());
  },
);

test('the declarations that docs/api.md is made from cover what a program can import', async () => {
  const { exports } = JSON.parse(textOf('package.json'));
  for (const path of ['./checkers', './histories', './nemeses', './workloads']) {
    const values = Object.keys(await import(join(ROOT, exports[path].default)));
    expect(documented(`momus${path.slice(1)}`)).toEqual(expect.arrayContaining(values));
  }
});

test('docs/api.md prints a shared type once, and spells out the values of a derived union', () => {
  expect(textOf('docs/api.md').match(/^interface ProcessDeployment\b/gm)).toHaveLength(1);
  const guarantee = EXPORTS.get('momus')!.find(({ name }) => name === 'Guarantee');
  expect(guarantee?.declaration).toContain("| 'linearizable'");
});
