#!/usr/bin/env node
import { fileURLToPath } from 'node:url';
import { loadWithCodeCache } from './code-cache.ts';

type CheckBundle = typeof import('./commands/check/bundle.ts');

/** `scripts/build-check.mjs` writes this bundle. It does not exist in an unbundled build. */
const CHECK_BUNDLE = fileURLToPath(new URL('./commands/check/bundle.cjs', import.meta.url));

const argv = process.argv.slice(2);
const bundle = argv[0] === 'check' ? loadWithCodeCache<CheckBundle>(CHECK_BUNDLE) : undefined;
if (bundle?.exports.supports(argv)) {
  process.exitCode = await bundle.exports.runCheck(argv);
  if (process.exitCode === 0 || process.exitCode === 1) bundle.saveCache();
} else await import('./start.ts');
