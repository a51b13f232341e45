import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT, sourceFiles } from './source-files.ts';

/** A reference to a file of the repository, perhaps to a heading in it. */
interface Link {
  /** The file in which it stands, from the root of the repository. */
  readonly from: string;
  /** As in `docs/cli.md#momus-replay`, from the root of the repository. */
  readonly to: string;
}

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

/** A page without its code, in which brackets and number signs mean something else. */
function proseOf(page: string): string {
  return readFileSync(join(ROOT, page), 'utf8')
    .replace(/^```.*?^```$/gms, '')
    .replace(/`[^`\n]*`/g, (code) => code.replace(/[[\]()]/g, ''));
}

function linksOn(page: string): Link[] {
  return [...proseOf(page).matchAll(/\]\(([^)\s]+)\)/g)]
    .map(([, target]) => target!)
    .filter((target) => !/^[a-z]+:/.test(target))
    .map((target) => {
      const to = target.startsWith('#') ? `${page}${target}` : join(dirname(page), target);
      return { from: page, to };
    });
}

/** Pages that output and comments name. Other projects' addresses have a `docs/` too, after a dot and a slash. */
function linksInSources(): Link[] {
  return sourceFiles('src', 'scripts', 'catalogue', 'test').flatMap(({ path, text }) =>
    [...text.matchAll(/(?<![\w./])docs\/[\w./-]+\.md(#[\w-]+)?/g)].map(([to]) => ({ from: path, to })),
  );
}

/** The anchors that GitHub gives to the headings of a page. */
function anchorsOf(page: string): Set<string> {
  const anchors = new Set<string>();
  for (const [, heading] of proseOf(page).matchAll(/^#+ (.+)$/gm)) {
    const name = heading!
      .replace(/\[([^\]]*)\]\([^)]*\)/g, '$1')
      .toLowerCase()
      .replace(/[^\p{L}\p{N}\s_-]/gu, '')
      .replaceAll(' ', '-');
    let anchor = name;
    for (let again = 1; anchors.has(anchor); again++) anchor = `${name}-${again}`;
    anchors.add(anchor);
  }
  return anchors;
}

function isBroken({ to }: Link): boolean {
  const [file = '', heading] = to.split('#');
  if (!existsSync(join(ROOT, file))) return true;
  return heading !== undefined && !anchorsOf(file).has(heading);
}

test('links between pages, and from sources to pages, lead to files and headings that exist', () => {
  const links = [...PAGES.flatMap(linksOn), ...linksInSources()];
  expect(links.length).toBeGreaterThan(300);
  expect(links.filter(isBroken)).toEqual([]);
});

test('every world has a design note whose links lead to files that exist', () => {
  const notes = readdirSync(join(ROOT, 'src/worlds'), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => join('src/worlds', name, 'README.md'));
  expect(notes.flatMap(linksOn).filter(isBroken)).toEqual([]);
});

test('each page of the docs can be reached from the README', () => {
  const reached = new Set(['README.md']);
  for (const page of reached)
    for (const { to } of linksOn(page)) {
      const [file = ''] = to.split('#');
      if (file.endsWith('.md') && existsSync(join(ROOT, file))) reached.add(relative('.', file));
    }
  expect(PAGES.filter((page) => page.startsWith('docs/') && !reached.has(page))).toEqual([]);
});
