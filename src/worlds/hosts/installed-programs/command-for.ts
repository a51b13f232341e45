import { createRequire } from 'node:module';
import { basename, resolve } from 'node:path';
import { inFolders, isExecutable } from '../../local/programs/search-path.ts';
import { fileAt, pathOfTests } from './test-path.ts';

const SCRIPT = /\.[cm]?js$/;
const TYPESCRIPT = /\.[cm]?ts$/;

/** A command that runs a program of this machine. */
export interface Command {
  /** The path of the program, if it lies beside the test; else its name. */
  readonly file: string;
  readonly command: readonly [program: string, ...args: string[]];
}

/**
 * Finds the command for `start(...)` where that names no server: a file beside the test, or any program of this machine. A text says why there is none,
 * and what to do. `path`: the directories to search.
 */
export function commandFor(
  name: string,
  args: readonly string[],
  folder: string,
  path: readonly string[] = pathOfTests(folder),
): Command | string {
  const file = fileAt(resolve(folder, name));
  if (file === null) {
    const missing = `there is no file ${resolve(folder, name)}`;
    if (name.includes('/') || SCRIPT.test(name) || TYPESCRIPT.test(name)) return missing;
    // The simulator can run no other Node, and a program must not change with the way in which it runs.
    const found = name === 'node' ? process.execPath : inFolders(name, path);
    return found === null
      ? `${missing}, and no program "${name}" on this machine`
      : { file: name, command: [found, ...args] };
  }
  if (SCRIPT.test(file)) return { file, command: [process.execPath, file, ...args] };
  if (TYPESCRIPT.test(file)) {
    const flags = typescriptFlags(file);
    return typeof flags === 'string' ? flags : { file, command: [process.execPath, ...flags, file, ...args] };
  }
  return isExecutable(file)
    ? { file, command: [file, ...args] }
    : `${file} can't be executed: name what runs it, as in start('python3', '${basename(name)}'), or chmod +x it`;
}

/** Gives the flags with which this Node runs a file in TypeScript, or says what is missing. */
function typescriptFlags(file: string): readonly string[] | string {
  if ((process.features as { typescript?: unknown }).typescript) return [];
  try {
    return ['--import', createRequire(file).resolve('tsx')];
  } catch {
    return `Node ${process.versions.node} runs no TypeScript: install tsx beside ${basename(file)} (npm install --save-dev tsx), or take a newer Node`;
  }
}
