import { createRequire } from 'node:module';
import { basename, resolve } from 'node:path';
import { NOT_INSTALLED } from '../../../../histories/recorded-texts.ts';
import { inFolders, isExecutable } from '../../local/programs/search-path.ts';
import { fileAt, pathOfTests } from './test-path.ts';

const SCRIPT = /\.[cm]?js$/;
const TYPESCRIPT = /\.[cm]?ts$/;

/** A command that runs a program of this machine. */
export interface Command {
  /** The program's path if it is a file next to the test, and otherwise its name. */
  readonly file: string;
  readonly command: readonly [program: string, ...args: string[]];
}

/**
 * Resolves the command for a `start(...)` that does not name a known server: a file next to the test, or any installed
 * program. Returns an error message with advice if there is none. `path` lists the directories to search.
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
    // Always use this Node.js. The simulator can run no other, and a program must be the same whether simulated or
    // traced.
    const found = name === 'node' ? process.execPath : inFolders(name, path);
    return found === null
      ? `${missing}, and no program "${name}${NOT_INSTALLED}`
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

/** Returns the flags with which this Node.js runs a TypeScript file, or an error message. */
function typescriptFlags(file: string): readonly string[] | string {
  if ((process.features as { typescript?: unknown }).typescript) return [];
  try {
    return ['--import', createRequire(file).resolve('tsx')];
  } catch {
    return `Node ${process.versions.node} runs no TypeScript: install tsx beside ${basename(file)} (npm install --save-dev tsx), or take a newer Node`;
  }
}
