import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import type { Plugin } from 'vitest/config';

const ROOT = join(import.meta.dirname, '..');

/**
 * Tests import the sources of Momus and get what was compiled from them, which is what users run: its threads and processes begin
 * in a fraction of the time that they would take from the sources. What runs in browsers is not compiled by itself.
 */
export const compiledModules: Plugin = {
  name: 'compiled-modules',
  enforce: 'pre',
  resolveId(source, importer) {
    if (importer === undefined || !/^\..*\.ts$/.test(source)) return undefined;
    const path = relative(ROOT, resolve(dirname(importer), source));
    const compiled = join(ROOT, 'dist', path.replace(/ts$/, 'js'));
    return path.startsWith(join('src/report/browser/')) || !existsSync(compiled) ? undefined : compiled;
  },
};
