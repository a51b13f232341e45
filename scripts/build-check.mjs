// Bundles what `momus check` runs: its two hundred modules take longer to load than a small history to check.
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));
const CHECK = 'src/cli/commands/check';

/** The bundled packages, with their license files. */
const LICENSES = { chalk: 'license', commander: 'LICENSE' };

/** The dynamic imports that `supports` in `bundle.ts` admits. */
const LOADED_LATER = ['./usage/check.ts', '../commands/check/check.ts', './check-history.ts'];

/** Modules of Node that a small history does not need. The bundle loads each when one of its exports is first used. */
const LAZY_BUILTINS = /^node:(child_process|fs\/promises|stream\/promises|worker_threads|zlib)$/;

const COMMON = {
  absWorkingDir: ROOT,
  bundle: true,
  minifyWhitespace: true,
  minifySyntax: true,
  platform: 'node',
  target: 'node20',
  logLevel: 'warning',
};

// For the thread that checks a large history; it replaces the module that was compiled from that file alone.
await build({
  ...COMMON,
  entryPoints: [`${CHECK}/check-history.ts`],
  outfile: `dist/${CHECK}/check-history.js`,
  format: 'esm',
  packages: 'external',
});

// For the command. It is CommonJS, because Node 20 has no code cache for ES modules.
const { outputFiles } = await build({
  ...COMMON,
  entryPoints: [`${CHECK}/bundle.ts`],
  format: 'cjs',
  write: false,
  supported: { 'dynamic-import': false },
  plugins: [{ name: 'check', setup }],
});
const { text } = outputFiles[0];
const licenses = Object.entries(LICENSES).map(
  ([name, file]) =>
    `/*! ${name}:\n${readFileSync(join(ROOT, 'node_modules', name, file), 'utf8').trim()}\n*/`,
);
const code = [...licenses, "'use strict';", text].join('\n');
const hash = createHash('sha256').update(code).digest('hex');
writeFileSync(join(ROOT, `dist/${CHECK}/bundle.cjs`), `// ${hash}\n${code}`);

/** Leaves out the other commands, defers `LAZY_BUILTINS`, and lets `import.meta.url` be the place of each module's own file. */
function setup(bundler) {
  bundler.onResolve({ filter: /\.ts$/ }, ({ kind, path }) =>
    kind === 'dynamic-import' && !LOADED_LATER.includes(path) ? { external: true } : undefined,
  );
  bundler.onResolve({ filter: LAZY_BUILTINS }, ({ path, namespace }) =>
    namespace === 'lazy' ? { external: true } : { path, namespace: 'lazy' },
  );
  bundler.onLoad({ filter: /^/, namespace: 'lazy' }, ({ path }) => ({ contents: lazyModule(path) }));
  bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
    const own = relative(join(ROOT, CHECK), path).split(sep).join('/').replace(/ts$/, 'js');
    const url = `new URL('${own}', require('node:url').pathToFileURL(__filename)).href`;
    return { contents: readFileSync(path, 'utf8').replaceAll('import.meta.url', url), loader: 'ts' };
  });
}

/** The source of a module with a getter for each export of a module of Node. */
function lazyModule(id) {
  const names = Object.keys(createRequire(import.meta.url)(id));
  return `module.exports = { ${names.map((name) => `get ${name}() { return require('${id}').${name}; }`)} };`;
}
