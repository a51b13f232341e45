import { copyFileSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { quoted } from '../../../core/spec/quoted.ts';
import { EXIT } from '../../../findings/exit-codes.ts';
import { sanitizeName } from '../../../report/layout.ts';
import { detectSuite } from '../../../worlds/compose/detect-suite.ts';
import { firstTest, suiteTest } from '../../../worlds/compose/first-test.ts';
import { readCompose } from '../../../worlds/compose/read/read-compose.ts';
import { choose } from '../../flags/choose.ts';
import type { InitFlags } from '../../flags/flags.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { testFilesOf } from './api-tests.ts';
import { ProjectFiles } from './project-files.ts';
import { projectTest, testNameOf } from './project-test.ts';
import { type Project, readProject } from './read-project.ts';

/** The starter test for each kind of program: the file to run, its flags, and its manual page. */
const STARTERS = {
  service: { run: 'shop.test.mjs', with: '', page: 'docs/invariants-and-models.md' },
  library: { run: 'notes.test.mjs', with: '', page: 'docs/invariants-and-models.md' },
  server: { run: 'kv.mjs', with: '--workload set --seed 231 --seeds 1', page: 'docs/test-a-cluster.md' },
  algorithm: {
    run: 'register.mjs',
    with: '--nemesis partition --seed 1',
    page: 'docs/write-an-algorithm.md',
  },
} as const;

/** The package root, relative to the compiled file, which is one directory deeper than its source. */
const ROOT = new URL('../../../../../', import.meta.url);

/** `momus init`: writes a starter test for the user's project, or for a buggy example. Returns the exit code. */
export function init(
  kind: string | undefined,
  { dir }: InitFlags,
  terminal: Terminal,
): number | Promise<number> {
  if (kind !== undefined && /\.ya?ml$/.test(kind)) return initCompose(kind, dir, terminal);
  const isPath = kind !== undefined && !Object.hasOwn(STARTERS, kind) && existsSync(kind);
  if (kind !== undefined && !isPath) return initExample(kind, dir, terminal);
  const project = readProject('.', isPath ? relative('', kind).replaceAll(sep, '/') || '.' : undefined);
  if (project !== undefined) return initProject(project, dir, terminal);
  const files = new ProjectFiles('.');
  if (files.isProject && testFilesOf(files).length > 0)
    terminal.err(
      terminal.paintErr.yellow(
        `None of this project's tests seems to send HTTP requests. If some do, name them: ${terminal.momus} init PATH`,
      ),
    );
  return initExample('service', dir, terminal);
}

function initProject(project: Project, dir: string, { out, err, momus, paint, paintErr }: Terminal): number {
  const test = join(dir, testNameOf(project));
  if (existsSync(test)) throw new UsageError(`${test} already exists; choose another directory with --dir`);
  mkdirSync(dir, { recursive: true });
  writeFileSync(test, projectTest(project, relative(dir, '.').replaceAll(sep, '/') || '.'));
  for (const note of project.notes) err(paintErr.yellow(sanitizeName(note)));
  out(
    `wrote ${test}${project.sources.length > 0 ? ` from ${sanitizeName(project.sources.join(', '))}` : ''}\n`,
  );
  out(`  ${paint.bold(`${momus} test ${quoted(`./${relative('', test)}`)}`)}`);
  const page = fileURLToPath(new URL('docs/start-your-service.md', ROOT));
  const effect = project.hasSuite
    ? 'runs your API tests, and searches their requests for races. If the suite does not pass'
    : 'starts your service and crashes it. Then add your own requests and invariant';
  out(`\n${effect}: ${page}`);
  return EXIT.valid;
}

function initExample(kind: string, dir: string, terminal: Terminal): number {
  const { out, momus, paint } = terminal;
  const {
    run,
    with: flags,
    page,
  } = STARTERS[choose(kind, Object.keys(STARTERS), 'init') as keyof typeof STARTERS];
  const examples = fileURLToPath(new URL(`examples/${kind}/`, ROOT));
  const files = readdirSync(examples);
  const existing = files.filter((file) => existsSync(join(dir, file)));
  if (existing.length > 0)
    throw new UsageError(`${join(dir, existing[0]!)} already exists; choose another directory with --dir`);
  mkdirSync(dir, { recursive: true });
  for (const file of files) copyFileSync(join(examples, file), join(dir, file));
  const testPath = quoted(`./${relative('', join(dir, run))}`);
  out(`wrote ${new Intl.ListFormat('en-GB').format(files.map((file) => join(dir, file)))}\n`);
  const command = kind === 'server' ? 'campaign' : 'test';
  out(`  ${paint.bold(`${momus} ${command} ${testPath} ${flags}`.trimEnd())}`);
  out(`\nfinds a bug. Then replace the example with your own ${kind}: ${fileURLToPath(new URL(page, ROOT))}`);
  return EXIT.valid;
}

/** Writes a starter test for a compose file, by default next to that file. Returns the exit code. */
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
  const suite = await detectSuite(project);
  writeFileSync(test, suite === null ? firstTest(project, path) : suiteTest(path, suite));
  out(`wrote ${test}\n`);
  out(`  ${paint.bold(`${momus} test ${quoted(`./${relative('', test)}`)}`)}`);
  out(`\nmore about testing compose files: ${fileURLToPath(new URL('docs/docker-compose.md', ROOT))}`);
  return EXIT.valid;
}
