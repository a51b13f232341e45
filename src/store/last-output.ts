import { accessSync, closeSync, constants, openSync, readdirSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';

/** The number of lines kept per log, and the number of bytes at its end that are searched for them. */
const LAST_LINES = 5;
const TAIL_BYTES = 16_384;

/** Returns the last lines of a run's server logs, by host. If a host has several logs, each line is prefixed with its log's name. */
export function lastLogLines(run: string): Readonly<Record<string, readonly string[]>> {
  const logs = join(run, 'logs');
  const hosts = foldersIn(logs).flatMap((host) => {
    const lines = linesOf(join(logs, host));
    return lines.length === 0 ? [] : [[host, lines] as const];
  });
  return Object.fromEntries(hosts);
}

function linesOf(folder: string): string[] {
  const files = readdirSync(folder).filter((name) => isReadable(join(folder, name)));
  return files.sort().flatMap((name) => {
    const lines = tailOf(join(folder, name))
      .split('\n')
      .map((line) => stripVTControlCharacters(line).trimEnd())
      .filter((line) => line !== '')
      .slice(-LAST_LINES);
    return files.length === 1 ? lines : lines.map((line) => `${name}: ${line}`);
  });
}

/** Whether a path is a readable regular file, as opposed to a pipe or a dangling link. */
function isReadable(file: string): boolean {
  try {
    accessSync(file, constants.R_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

function tailOf(file: string): string {
  const handle = openSync(file, 'r');
  try {
    const { size } = statSync(file);
    const tail = Buffer.alloc(Math.min(TAIL_BYTES, size));
    const text = tail.subarray(0, readSync(handle, tail, 0, tail.length, size - tail.length)).toString();
    // Drop the partial first line.
    return size > TAIL_BYTES ? text.slice(text.indexOf('\n') + 1) : text;
  } finally {
    closeSync(handle);
  }
}

function foldersIn(path: string): string[] {
  try {
    return readdirSync(path, { withFileTypes: true }).flatMap((entry) =>
      entry.isDirectory() ? [entry.name] : [],
    );
  } catch {
    return [];
  }
}
