// Decides which files of `dist` are published. The build has a file for each module, because tests import them; a package needs only
// the entry points, the modules that Momus names by their paths, and what those import.
import { createHash } from 'node:crypto';
import { existsSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { posix } from 'node:path';

process.chdir(`${import.meta.dirname}/..`);

const DIRECTORIES = ['src', 'checkers', 'histories', 'nemeses', 'workloads'];

/** A relative path in quotes: an import, the program of a thread, or a module's own place, which `build-packs.mjs` writes out. */
const PATH = /["'`]((?:\.\.?\/|[\w-]+\/)*[\w-]+\.c?[jt]s)["'`]/g;

const { exports } = JSON.parse(readFileSync('package.json', 'utf8'));
const published = new Set([
  ...Object.values(exports).flatMap((conditions) => Object.values(conditions).map(posix.normalize)),
  'dist/src/cli/main.js',
  ...globSync('dist/src/report/browser/*.{js,css}'),
]);
for (const file of published) {
  const isDeclaration = file.endsWith('.d.ts');
  // A path in code is relative to its module, which may now be part of a pack.
  for (const source of isDeclaration ? [file] : [file, ...modulesIn(file)])
    for (const [, path] of readFileSync(source, 'utf8').matchAll(PATH)) {
      const target = posix.join('dist', posix.dirname(source).replace(/^dist\/?/, ''), path);
      const named = isDeclaration ? target.replace(/\.[jt]s$/, '.d.ts') : target;
      if ((isDeclaration || named.endsWith('js')) && existsSync(named)) published.add(named);
    }
}

const files = [...published].sort();
const hash = createHash('sha256');
for (const file of files) if (file.endsWith('js')) hash.update(`${file}\n`).update(readFileSync(file));
// `src/search/campaign/build.ts` reads it.
writeFileSync('dist/src/build-id.txt', hash.digest('hex').slice(0, 8));

for (const directory of DIRECTORIES.map((name) => `dist/${name}`)) {
  const kept = files.flatMap((file) =>
    file.startsWith(`${directory}/`) ? `!${file.slice(directory.length)}` : [],
  );
  writeFileSync(
    `${directory}/.npmignore`,
    ['*.js', '*.cjs', '*.ts', '*.cts', '*.map', ...kept, ''].join('\n'),
  );
}

/** The sources of a built file, by its source map. */
function modulesIn(file) {
  if (!existsSync(`${file}.map`)) return [];
  return JSON.parse(readFileSync(`${file}.map`, 'utf8'))
    .sources.map((source) => posix.join(posix.dirname(file), source))
    .filter((source) => !source.startsWith('node_modules/') && existsSync(source));
}
