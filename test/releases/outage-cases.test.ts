import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { textOf } from '../docs/page.ts';
import { ROOT } from '../source-files.ts';

/** The cases in the table of the release steps. */
const CASES = [...textOf('CONTRIBUTING.md').matchAll(/^ +\| \[([\w-]+)\]\(found\//gm)].map(
  ([, name]) => name!,
);

function filesIn(path: string): string[] {
  if (!statSync(join(ROOT, path)).isDirectory()) return [path];
  return readdirSync(join(ROOT, path)).flatMap((name) => filesIn(join(path, name)));
}

test("the package's pages and examples name no case that lets a client cause an outage", () => {
  const { files } = JSON.parse(textOf('package.json')) as { files: string[] };
  const published = files.filter((path) => !/^(!|dist\/)/.test(path)).flatMap(filesIn);
  expect(CASES).not.toEqual([]);
  expect(published).toContain('README.md');
  const mentions = published.flatMap((path) => {
    const text = `${path}\n${textOf(path)}`;
    return CASES.filter((name) => text.includes(name)).map((name) => `${path}: ${name}`);
  });
  expect(mentions).toEqual([]);
});
