#!/usr/bin/env node
// The command `momus`: plain JavaScript, so that it can say what is wrong where the compiled program can't start.
import { existsSync } from 'node:fs';
import { whyUnsupported } from './node-version.mjs';

const MAIN = new URL('../dist/src/cli/main.js', import.meta.url);
const UNBUILT =
  'this package comes from its repository and was never built, since its scripts were not run: install it with scripts, or install the file that npm pack writes';

const unsupported = whyUnsupported(process.versions.node);
if (unsupported !== null) refuse(unsupported);
else if (existsSync(MAIN)) await import(MAIN);
else refuse(UNBUILT);

function refuse(why) {
  console.error(`momus: ${why}`);
  process.exitCode = 64;
}
