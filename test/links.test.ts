import { existsSync, readdirSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { isBroken, type Link, linksOn, pathsOn } from './markdown-links.ts';
import { PACKAGED_FILES, PACKAGED_PAGES } from './packaged-files.ts';
import { ROOT, sourceFiles } from './source-files.ts';

/** The README, the manual, the skill, the design notes, and the pages beside benchmarks, generators and the bugs that were found. */
const PAGES = [
  ...['.', 'bench', 'catalogue', 'found', 'found/servers', 'skills/momus'].flatMap((directory) =>
    readdirSync(join(ROOT, directory)).map((name) => join(directory, name)),
  ),
  ...['docs', 'checkers', 'nemeses', 'src'].flatMap((directory) =>
    readdirSync(join(ROOT, directory), { recursive: true, encoding: 'utf8' }).map((name) =>
      join(directory, name),
    ),
  ),
  ...readdirSync(join(ROOT, 'found')).map((name) => join('found', name, 'README.md')),
].filter((page) => page.endsWith('.md') && existsSync(join(ROOT, page)));

/** Pages that output and comments name. Other projects' addresses have a `docs/` too, after a dot and a slash. */
function linksInSources(): Link[] {
  return sourceFiles('src', 'scripts', 'catalogue', 'test').flatMap(({ path, text }) =>
    [...text.matchAll(/(?<![\w./])docs\/[\w./-]+\.md(#[\w-]+)?/g)].map(([to]) => ({ from: path, to })),
  );
}

/** Design notes also name sources and directories relative to themselves. Capitals mark a placeholder, as in `runs/ID/`. */
function isRepositoryPath({ from, to }: Link): boolean {
  if (/^((found|bench|catalogue|examples|src|test)\/|CONTRIBUTING)/.test(to)) return true;
  return /^(src|checkers|nemeses)\//.test(from) && /^[^A-Z]+(\.ts|\/)$/.test(to);
}

test('links between pages, and from sources to pages, lead to files and headings that exist', () => {
  const pages = [...new Set([...PAGES, ...PACKAGED_PAGES])];
  const links = [...pages.flatMap((page) => linksOn(ROOT, page)), ...linksInSources()];
  expect(links.length).toBeGreaterThan(300);
  expect(links.filter((link) => isBroken(ROOT, link))).toEqual([]);
});

test('packaged pages link only to packaged files; name any other file by its path, as inline code', () => {
  const isPackaged = ({ to }: Link) => {
    const target = join(to.split('#')[0]!, '/');
    return PACKAGED_FILES.some((file) => join(file, '/').startsWith(target));
  };
  const links = PACKAGED_PAGES.flatMap((page) => linksOn(ROOT, page));
  expect(links.length).toBeGreaterThan(300);
  expect(links.filter((link) => !isPackaged(link))).toEqual([]);
});

test('the paths that packaged pages name exist in the repository', () => {
  // The changelog describes earlier releases.
  const paths = PACKAGED_PAGES.filter((page) => page !== 'CHANGELOG.md')
    .flatMap((from) => pathsOn(ROOT, from).map((to) => ({ from, to })))
    .filter(isRepositoryPath);
  const isMissing = ({ from, to }: Link) =>
    [to, join(dirname(from), to)].every((path) => isBroken(ROOT, { from, to: path }));
  expect(paths.length).toBeGreaterThan(100);
  expect(paths.filter(isMissing)).toEqual([]);
});

test('every world has a design note whose links lead to files that exist', () => {
  const notes = readdirSync(join(ROOT, 'src/worlds'), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => join('src/worlds', name, 'README.md'));
  expect(notes.flatMap((page) => linksOn(ROOT, page)).filter((link) => isBroken(ROOT, link))).toEqual([]);
});

test('each page of the docs can be reached from the README', () => {
  const reached = new Set(['README.md']);
  for (const page of reached)
    for (const { to } of linksOn(ROOT, page)) {
      const [file = ''] = to.split('#');
      if (file.endsWith('.md') && existsSync(join(ROOT, file))) reached.add(relative('.', file));
    }
  expect(PAGES.filter((page) => page.startsWith('docs/') && !reached.has(page))).toEqual([]);
});
