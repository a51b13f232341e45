import { expect, test } from 'vitest';
import { textOf } from '../docs/page.ts';
import { PACKAGED_FILES } from '../packaged-files.ts';

/** The cases in the table of the release steps. */
const CASES = [...textOf('CONTRIBUTING.md').matchAll(/^ +\| \[([\w-]+)\]\(found\//gm)].map(
  ([, name]) => name!,
);

test("the package's pages and examples name no case that lets a client cause an outage", () => {
  expect(CASES).not.toEqual([]);
  expect(PACKAGED_FILES).toContain('README.md');
  const mentions = PACKAGED_FILES.flatMap((path) => {
    const text = `${path}\n${textOf(path)}`;
    return CASES.filter((name) => text.includes(name)).map((name) => `${path}: ${name}`);
  });
  expect(mentions).toEqual([]);
});
