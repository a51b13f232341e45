// The tags that decide when and how a test runs. A file declares them in its first lines, as in `// @module-tag slow`.
import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';

const TESTS = join(import.meta.dirname, '..');

/** `npx vitest --listTags` prints these descriptions. */
export const TAGS = {
  slow: 'runs on every commit, but not in `npm test`',
  gate: 'is slow, but runs in `npm run gate` whatever has changed',
  'other-machine':
    'needs another version of Node.js, or the programs and hardware that stored its run, so it is skipped',
  randomized: 'runs with few random cases on every commit, and with many in the nightly tier',
  nightly:
    'runs only in the nightly tier: it needs another platform or a large download, or is a further cell of a matrix',
  arm64: 'needs an arm64 CPU; elsewhere the nightly tier runs it in an emulator',
  serial: 'uses real time, networks or browsers, so such files run one at a time',
  traced: 'traces programs itself, so it runs in a process instead of a thread',
  'node-internals': 'runs Node.js programs in the simulator, which needs --expose-internals',
  e2e: 'uses the packed package, installed in a project outside the repository',
  'needs-fuse': 'may skip in CI on a machine without /dev/fuse',
  'needs-tun': 'may skip in CI on a machine without /dev/net/tun, which the linux world needs',
  'needs-userns': 'may skip in CI on a machine without user namespaces',
  'needs-x64': 'may skip in CI on a machine without an x86-64 CPU',
  'needs-git': 'may skip in CI outside a Git checkout',
} as const;

/** The options of a test that repeats in several worlds: the given tags, and the features that its world needs. */
export function inWorld(world: string, { tags }: { tags: string[] } = { tags: [] }): { tags: string[] } {
  return { tags: world === 'linux' ? [...tags, 'needs-tun'] : tags };
}

/** The options of a test that is reported as skipped, without failing CI, unless this machine is suitable. */
export function otherMachineUnless(isSuitable: boolean): { tags: string[] } {
  return { tags: isSuitable ? [] : ['other-machine'] };
}

/** The options of a test that is one cell of a matrix. A cell that does not run on every commit runs in the nightly tier. */
export function nightlyUnless(runsOnCommit: boolean): { tags: string[] } {
  return { tags: runsOnCommit ? [] : ['nightly'] };
}

/** Whether this is `npm run gate`, which replays more stored runs of old releases than CI does. */
export const IS_GATE = process.env.MOMUS_TEST_MODE === 'gate';

/** A test file, by its path in the repository, with the tags of the file and of its tests. */
export interface TestFile {
  readonly path: string;
  readonly tags: ReadonlySet<string>;
}

/** The tags in the text of a test file: its module tags, and `nightly` if a test has that option, or gets it from a shared function. */
function tagsIn(text: string): Set<string> {
  const tags = new Set([...text.matchAll(/^\/\/ @module-tag (\S+)/gm)].map(([, tag]) => tag!));
  if (/\btags: .*'nightly'|\b(nightlyUnless|testPages)\(/.test(text)) tags.add('nightly');
  return tags;
}

/** All test files. vitest reads tags only while it loads a file, which is too late to choose its project or to leave it out. */
export function testFiles(): TestFile[] {
  return readdirSync(TESTS, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.test.ts') && !path.includes('node_modules'))
    .map((path) => ({
      path: `test/${path.replaceAll(sep, '/')}`,
      tags: tagsIn(readFileSync(join(TESTS, path), 'utf8')),
    }));
}

/** Whether `vitest --mode MODE` loads a file. Without a mode it loads all. */
export function isInMode(mode: string, { tags }: TestFile): boolean {
  if (mode === 'quick') return !tags.has('slow');
  if (mode === 'gate') return !tags.has('slow') || tags.has('gate');
  if (mode === 'slow') return tags.has('slow');
  if (mode === 'nightly') return tags.has('nightly') || tags.has('randomized');
  return true;
}

/** The vitest project of a file. */
export function projectOf({ tags }: TestFile): string {
  if (tags.has('e2e')) return tags.has('serial') ? 'e2e-serial' : 'e2e';
  if (tags.has('serial')) return 'serial';
  if (tags.has('traced')) return 'traced';
  return tags.has('node-internals') ? 'node-internals' : 'default';
}
