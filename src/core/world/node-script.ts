import { closeSync, openSync, readSync } from 'node:fs';
import { basename, isAbsolute } from 'node:path';
import type { ProcessDeployment } from './process-deployment.ts';

/** Program that a command has Node run. */
export interface NodeScript {
  /** As it was written: absolute, or from the folder in which the command runs. */
  readonly file: string;
  /** The program itself, where the command holds it (`-e`). */
  readonly text?: string;
  readonly args: readonly string[];
}

/** Whether everything that a deployment starts is run by Node, as far as its first start shows. */
export function runsOnNode(deployment: ProcessDeployment): boolean {
  return firstCommands(deployment).every((command) => nodeScript(command) !== null);
}

/** The commands with which a deployment starts its first node. */
export function firstCommands({ processes }: Pick<ProcessDeployment, 'processes'>): (readonly string[])[] {
  const site = { id: 'n1', number: 1, address: '10.0.0.1', data: '/data', home: '/home' };
  return processes(site, [site], { bootstrap: true }).map(({ command }) => command);
}

/** Programs that run the file that is named next. */
const RUNNERS = ['node', 'nodejs', 'tsx'];

/** Options whose value comes as a word of its own. */
const WITH_VALUE = ['-r', '--require', '--import', '--loader', '--experimental-loader', '-C', '--conditions'];

/** Options that say what is run in the place of a file, other than a text. */
const NO_FILE = /^(-|-p|-pe|--print|--test|--run)(=|$)/;

/** Node's name for a program that is given as a text. */
const TEXT = '[eval]';

/** The file that a command has Node run, by itself or by its first line; null if it is no program for Node. */
export function nodeScript([program, ...words]: readonly string[]): NodeScript | null {
  if (program === undefined) return null;
  if (!RUNNERS.includes(basename(program)))
    return beginsWithNode(program) ? { file: program, args: words } : null;
  let at = 0;
  while (words[at]?.startsWith('-')) {
    if (NO_FILE.test(words[at]!)) return null;
    if (words[at] === '-e' || words[at] === '--eval')
      return { file: TEXT, text: words[at + 1] ?? '', args: words.slice(at + 2) };
    at += WITH_VALUE.includes(words[at]!) ? 2 : 1;
  }
  const file = words[at];
  return file === undefined ? null : { file, args: words.slice(at + 1) };
}

/** Whether a file says in its first line that Node is to run it: `#!/usr/bin/env node`. */
function beginsWithNode(path: string): boolean {
  if (!isAbsolute(path)) return false;
  let file: number;
  try {
    file = openSync(path, 'r');
  } catch {
    return false;
  }
  try {
    const bytes = Buffer.alloc(100);
    const [line = ''] = bytes.toString('latin1', 0, readSync(file, bytes, 0, bytes.length, 0)).split('\n');
    return /^#!.*\bnode\b/.test(line);
  } finally {
    closeSync(file);
  }
}
