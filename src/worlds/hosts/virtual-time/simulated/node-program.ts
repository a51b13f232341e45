import { closeSync, openSync, readFileSync, readSync, realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import { findExecutableIn } from '../../../local/programs/search-path.ts';
import { type CommandFiles, commandOf, nodeCommand } from '../../../node/commands/command.ts';
import { NODE } from '../../../node/process/process-fields.ts';
import type { ProgramToRun } from '../../../node/process/program.ts';
import { fileAt, testSearchPath } from '../../installed-programs/test-path.ts';

/** Commands that may end up running a Node.js program, such as `npm start`. */
const RUNS_NODE = /^(npm|npx|pnpm|yarn|tsx|ts-node|ts-node-esm|sh|bash)$/;

/** Gives the command parser access to the real file system. */
const REAL_FILES: CommandFiles = {
  isFile: (path) => fileAt(path) === path,
  read: (path) => (fileAt(path) === path ? readFileSync(path, 'utf8') : undefined),
  realPath: (path) => realpathSync(path),
};

/**
 * Resolves the program for `start('server.js')`, `start('node', 'server.js')` or `start('npm', 'start')`. Returns an
 * error message if the simulator cannot run it.
 */
export function nodeProgram(program: ProgramToRun): ProgramToRun | string {
  const { file: name, args, cwd, env } = program;
  const file = resolve(cwd, name);
  const isMissing = fileAt(file) === null;
  if (name === process.execPath || name === NODE || (name === 'node' && isMissing)) {
    return withFlags(program, args);
  }
  if (isMissing && RUNS_NODE.test(name)) {
    const command = commandOf(REAL_FILES, name, args, { cwd, env });
    if (command !== 'ENOENT' && !('refused' in command)) return { ...program, ...command };
  } else if (!isNonNodeProgram(name, file, cwd))
    return env.NODE_OPTIONS === undefined ? { ...program, file } : withFlags(program, ['--', file, ...args]);
  return `${[name, ...args].join(' ')} runs no Node program, and the simulator runs only those; other programs must be traced (on Linux, unless the world is sim)`;
}

/** Resolves a command in `node_modules/.bin`. Returns null unless it is a Node.js program. */
export function packageProgram(program: ProgramToRun, path: readonly string[]): ProgramToRun | string | null {
  const found =
    program.file.includes('/') || RUNS_NODE.test(program.file) ? null : findExecutableIn(program.file, path);
  if (found === null || !found.includes('/node_modules/.bin/') || !/^#!.*\bnode\b/.test(firstLineOf(found)))
    return null;
  return nodeProgram({ ...program, file: realpathSync(found) });
}

/** Resolves the program that `node` runs with these arguments. Returns an error message for unsupported flags. */
function withFlags(program: ProgramToRun, args: readonly string[]): ProgramToRun | string {
  const command = nodeCommand(args, program.env);
  return typeof command === 'string'
    ? command
    : { ...program, ...command, file: resolve(program.cwd, command.file) };
}

/**
 * Whether the name refers to a program that is not for Node.js: a binary, a script in another language, or a command on
 * the PATH.
 */
function isNonNodeProgram(name: string, path: string, cwd: string): boolean {
  const file = fileAt(path);
  if (file === null) return !name.includes('/') && findExecutableIn(name, testSearchPath(cwd)) !== null;
  const firstLine = firstLineOf(file);
  return (
    firstLine.startsWith('\x7fELF') ||
    (firstLine.startsWith('#!') && !/\b(node|tsx|ts-node|bun|deno)\b/.test(firstLine))
  );
}

function firstLineOf(path: string): string {
  const bytes = Buffer.alloc(80);
  const file = openSync(path, 'r');
  const length = readSync(file, bytes);
  closeSync(file);
  return bytes.toString('latin1', 0, length).split('\n')[0]!;
}
