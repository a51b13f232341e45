import { copyFileSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { UsageError } from '../../core/errors/usage-error.ts';
import { quoted } from '../../core/spec/quoted.ts';
import { firstTest, templateTest } from '../../worlds/compose/first-test.ts';
import { hasTemplates } from '../../worlds/compose/has-templates.ts';
import { readCompose } from '../../worlds/compose/read/read-compose.ts';
import { EXIT } from '../exit-codes.ts';
import { choose } from '../flags/choose.ts';
import type { InitFlags } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** First test of each kind of program: the file to run, its flags, and the page that explains more. */
const FIRST = {
  service: { run: 'shop.test.mjs', with: '', page: 'docs/invariants-and-models.md' },
  library: { run: 'notes.test.mjs', with: '', page: 'docs/invariants-and-models.md' },
  algorithm: {
    run: 'register.mjs',
    with: '--nemesis partition --seed 1',
    page: 'docs/write-an-algorithm.md',
  },
} as const;

/** The package; the compiled file lies one folder deeper than its source. */
const ROOT = new URL('../../../../', import.meta.url);

/** Writes a first test of a service, a library or an algorithm, with a program that has a mistake. Returns the exit code. */
export function init(kind: string, { dir }: InitFlags, terminal: Terminal): number | Promise<number> {
  if (/\.ya?ml$/.test(kind)) return initCompose(kind, dir, terminal);
  const { out, momus, paint } = terminal;
  const { run, with: flags, page } = FIRST[choose(kind, Object.keys(FIRST), 'init') as keyof typeof FIRST];
  const examples = fileURLToPath(new URL(`examples/${kind}/`, ROOT));
  const files = readdirSync(examples);
  const there = files.filter((file) => existsSync(join(dir, file)));
  if (there.length > 0)
    throw new UsageError(`${join(dir, there[0]!)} already exists; choose another directory with --dir`);
  mkdirSync(dir, { recursive: true });
  for (const file of files) copyFileSync(join(examples, file), join(dir, file));
  const shown = quoted(`./${relative('', join(dir, run))}`);
  out(`wrote ${files.map((file) => join(dir, file)).join(' and ')}\n`);
  out(`  ${paint.bold(`${momus} test ${shown} ${flags}`.trimEnd())}`);
  out(`\nfinds a bug. Then replace the example with your own ${kind}: ${fileURLToPath(new URL(page, ROOT))}`);
  return EXIT.valid;
}

/** Writes a test of the services in a compose file beside it. Returns the exit code. */
async function initCompose(
  file: string,
  dir: string,
  { out, err, momus, paint, paintErr }: Terminal,
): Promise<number> {
  const project = readCompose([file]);
  for (const note of [...project.notes, ...project.warnings]) err(paintErr.yellow(note));
  const folder = dir === '.' ? dirname(file) : dir;
  const test = join(folder, `${basename(file).replace(/\.ya?ml$/, '')}.test.mjs`);
  if (existsSync(test)) throw new UsageError(`${test} already exists; choose another directory with --dir`);
  mkdirSync(folder, { recursive: true });
  const path = relative(folder, file).replaceAll(sep, '/');
  writeFileSync(test, (await hasTemplates(project)) ? templateTest(path) : firstTest(project, path));
  out(`wrote ${test}\n`);
  out(`  ${paint.bold(`${momus} test ${quoted(`./${relative('', test)}`)}`)}`);
  out(`\nmore about testing compose files: ${fileURLToPath(new URL('docs/docker-compose.md', ROOT))}`);
  return EXIT.valid;
}
