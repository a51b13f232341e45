// Makes a script and a style sheet of src/report/browser for each kind of page: for reports, which must open without a network, from any disk, and for
// those that `momus serve` gives.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));
// Every report carries a copy of it.
const license = readFileSync(join(ROOT, 'node_modules/preact/LICENSE'), 'utf8').trim();

/** Puts the values of a module into the page and not the code that makes them. The module must have been compiled. */
const labels = {
  name: 'labels',
  setup({ onLoad }) {
    onLoad({ filter: /src\/core\/faults\/labels\.ts$/ }, async () => {
      const values = await import('../dist/src/core/faults/labels.js');
      return {
        contents: Object.entries(values)
          .map(([name, value]) => `export const ${name} = ${JSON.stringify(value)};`)
          .join('\n'),
      };
    });
  },
};

await page('main', 'tsx', { banner: { js: `/*! With preact:\n${license}\n*/` } });
await page('trial', 'ts');
await page('served', 'ts');
await page('coverage', 'ts');

async function page(name, type, more = {}) {
  await build({
    absWorkingDir: ROOT,
    entryPoints: [`src/report/browser/${name}.${type}`, `src/report/browser/${name}.css`],
    outdir: 'dist/src/report/browser',
    bundle: true,
    minify: true,
    format: 'esm',
    target: 'es2022',
    jsx: 'automatic',
    jsxImportSource: 'preact',
    logLevel: 'warning',
    plugins: [labels],
    ...more,
  });
}
