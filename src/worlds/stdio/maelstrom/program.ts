import { accessSync, closeSync, constants, openSync, readSync } from 'node:fs';
import { extname, resolve } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { statUserPath } from '../../../core/runtime/stat-user-path.ts';
import { pathForDisplay } from '../../../core/text/place.ts';

/** The shebang line that a script needs, by file extension. */
const SHEBANGS: Readonly<Record<string, string>> = {
  '.js': '#!/usr/bin/env node',
  '.mjs': '#!/usr/bin/env node',
  '.cjs': '#!/usr/bin/env node',
  '.py': '#!/usr/bin/env python3',
  '.rb': '#!/usr/bin/env ruby',
  '.sh': '#!/bin/sh',
};

/** Returns the absolute path of a node's executable. Throws a `UsageError` with advice if it cannot be run. */
export function programAt(path: string): string {
  if (path === '') throw new UsageError('maelstrom: specify the executable of a node: --param bin=./my-node');
  const file = resolve(path);
  const displayPath = pathForDisplay(file);
  const stats = statUserPath(file);
  if (stats === undefined) throw new UsageError(`maelstrom: bin: no such file: ${displayPath}`);
  if (!stats.isFile())
    throw new UsageError(`maelstrom: bin: ${displayPath} is a directory; specify an executable file`);
  const shebang = SHEBANGS[extname(file)];
  if (shebang !== undefined && !hasShebang(file))
    throw new UsageError(
      `maelstrom: bin: ${displayPath} has no shebang line; add ${shebang} as its first line`,
    );
  try {
    accessSync(file, constants.X_OK);
  } catch {
    throw new UsageError(`maelstrom: bin: ${displayPath} is not executable; run chmod +x ${displayPath}`);
  }
  return file;
}

/** Whether the file begins with `#!`. */
function hasShebang(path: string): boolean {
  const file = openSync(path, 'r');
  try {
    const bytes = Buffer.alloc(2);
    readSync(file, bytes, 0, 2, 0);
    return bytes.toString('latin1') === '#!';
  } finally {
    closeSync(file);
  }
}
