import { execFileSync, spawnSync } from 'node:child_process';
import { createHash, randomUUID } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from '../../../source-files.ts';

const CACHE = join(ROOT, 'node_modules/.cache/fixtures');

const gcc = spawnSync('gcc', ['--version'], { encoding: 'utf8' });

/** Whether this machine can build C programs. */
export const canBuild = gcc.status === 0;

/** Builds `NAME.c` of this directory, or of `from`, into `folder`. Returns the path of the program. */
export function build(name: string, folder: string, from = import.meta.dirname): string {
  return compile(join(from, `${name}.c`), join(folder, name), ['-w', '-O1', '-lpthread']);
}

/** Compiles a C file to `output`, and returns that path. All tests share one build of the same text with the same flags. */
export function compile(source: string, output: string, flags: readonly string[] = []): string {
  const key = JSON.stringify([gcc.stdout, process.arch, flags, withHeaders(source)]);
  const cached = join(CACHE, createHash('sha256').update(key).digest('hex'));
  if (!existsSync(cached)) {
    mkdirSync(CACHE, { recursive: true });
    // Another worker may build the same file at the same time.
    const draft = join(CACHE, randomUUID());
    execFileSync('gcc', ['-o', draft, source, ...flags]);
    renameSync(draft, cached);
  }
  // A running program cannot be overwritten.
  rmSync(output, { force: true });
  copyFileSync(cached, output);
  return output;
}

function withHeaders(file: string): string {
  return readFileSync(file, 'utf8').replace(/^#include "(.+)"/gm, (_, name: string) =>
    withHeaders(join(dirname(file), name)),
  );
}
