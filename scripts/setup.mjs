// Makes a fresh or updated checkout ready to run: dependencies, then the build, each only when it is out of date.
// --build builds again from nothing, for packages. --prepare only builds: npm calls it after an installation in the checkout, also in its
// clone of a Git dependency. Its script is `postprepare`, because npm warns about a package that has `prepare`.
// --unbundled leaves each module in a file of its own, for coverage.
// No package may be imported here, because none is installed yet.
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { whyUnsupported } from '../bin/node-version.mjs';
import { commitOf } from './commit.mjs';

const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));
const SOURCES = ['src', 'checkers', 'histories', 'nemeses', 'workloads', 'bench', 'catalogue'];
const BUILT = 'dist/.built';
/** `src/version.ts` reads it. */
const COMMIT = join(ROOT, 'dist/src/commit.txt');

const TYPESCRIPT = 'node_modules/typescript/bin/tsc';

const unsupported = whyUnsupported(process.versions.node);
if (unsupported !== null) fail(unsupported);

if (process.argv.includes('--prepare')) {
  if (!existsSync(join(ROOT, TYPESCRIPT))) {
    console.error('not built: there are no development dependencies; npm start installs them, and builds');
    process.exit(0);
  }
} else if (!isInstalled()) {
  console.log('installing dependencies (npm ci)');
  npm(['ci', '--include=dev', '--no-audit', '--no-fund', '--loglevel=error']);
}

const anew = process.argv.includes('--build');
if (anew || modified(BUILT) < newestSource()) {
  console.error('building');
  if (process.argv.includes('--prepare') && !process.stderr.isTTY)
    sayOnTerminal('momus: building, which takes about a minute\n');
  if (anew) rmSync(join(ROOT, 'dist'), { recursive: true, force: true });
  for (const path of [...orphans(), COMMIT]) rmSync(path, { force: true });
  run(process.execPath, [TYPESCRIPT, '-p', 'tsconfig.build.json']);
  if (!process.argv.includes('--unbundled')) run(process.execPath, ['scripts/build-packs.mjs']);
  run(process.execPath, ['scripts/build-page.mjs']);
  run(process.execPath, ['scripts/list-published.mjs']);
  writeFileSync(join(ROOT, BUILT), '');
}

// Also without a build: a commit changes no source.
const commit = commitOf(ROOT, SOURCES);
if (commit !== null && !(existsSync(COMMIT) && readFileSync(COMMIT, 'utf8') === commit))
  writeFileSync(COMMIT, commit);

/** Package managers hide the output of a dependency's scripts, so an installation from a Git URL would seem to hang. */
function sayOnTerminal(text) {
  try {
    writeFileSync(process.platform === 'win32' ? '\\\\.\\CON' : '/dev/tty', text, { flag: 'r+' });
  } catch {
    // There is no terminal.
  }
}

/** Whether all packages are there in their locked versions. Those for other machines are optional. */
function isInstalled() {
  const there = packagesIn('node_modules/.package-lock.json');
  return Object.entries(packagesIn('package-lock.json')).every(([path, { version, optional }]) =>
    there[path] === undefined ? path === '' || optional === true : there[path].version === version,
  );
}

function packagesIn(lock) {
  return existsSync(join(ROOT, lock)) ? JSON.parse(readFileSync(join(ROOT, lock), 'utf8')).packages : {};
}

/** What was compiled from sources that are gone. */
function orphans() {
  if (!existsSync(join(ROOT, 'dist'))) return [];
  return readdirSync(join(ROOT, 'dist'), { recursive: true })
    .filter((path) => /\.c?js$/.test(path))
    .filter((path) => !existsSync(join(ROOT, path.replace(/js$/, 'ts'))))
    .filter((path) => !existsSync(join(ROOT, path.replace(/js$/, 'tsx'))))
    .flatMap((path) => [path, `${path}.map`, path.replace(/(c?)js$/, 'd.$1ts')])
    .map((path) => join(ROOT, 'dist', path));
}

function npm(args) {
  // Under `npm start` this names the npm that is running, which spares a search and a shell on Windows.
  const cli = process.env.npm_execpath;
  // It shows its progress.
  if (cli?.endsWith('.js')) run(process.execPath, [cli, ...args], 'inherit');
  else run(process.platform === 'win32' ? 'npm.cmd' : 'npm', args, 'inherit');
}

/** Runs a command that prints only when it fails, unless its `stdio` is inherited. */
function run(command, args, stdio = 'pipe') {
  const done = spawnSync(command, args, {
    ...{ cwd: ROOT, encoding: 'utf8', stdio },
    shell: command.endsWith('.cmd'),
  });
  if (done.status === 0) return;
  process.stderr.write(`${done.stdout ?? ''}${done.stderr ?? ''}`);
  fail(`${[command, ...args].join(' ')} failed: ${done.error?.message ?? `exit code ${done.status}`}`);
}

function fail(message) {
  console.error(message);
  process.exit(1);
}

function newestSource() {
  const files = ['package.json', 'tsconfig.json', 'tsconfig.build.json', 'package-lock.json'];
  return Math.max(...files.map(modified), ...SOURCES.map(newestUnder));
}

/** The latest change in a folder; folders count too, because a deleted file shows only in its folder's time. */
function newestUnder(folder) {
  let newest = modified(folder);
  const inside = existsSync(join(ROOT, folder))
    ? readdirSync(join(ROOT, folder), { withFileTypes: true })
    : [];
  for (const entry of inside) {
    const path = join(folder, entry.name);
    newest = Math.max(newest, entry.isDirectory() ? newestUnder(path) : modified(path));
  }
  return newest;
}

/** When a file was last changed, ms; long ago if there is none. */
function modified(path) {
  return statSync(join(ROOT, path), { throwIfNoEntry: false })?.mtimeMs ?? 0;
}
