import { closeSync, openSync, readSync } from 'node:fs';
import { basename, isAbsolute } from 'node:path';
import { UsageError } from '../errors/usage-error.ts';
import { callHook } from './hooks.ts';
import type { ProcessDeployment } from './process-deployment.ts';
import { nodesIn, placementOf, topologyOf } from './topology.ts';

/** The script that a `node` command line runs. */
export interface NodeScript {
  /** The path as given: absolute, or relative to the command's working directory. */
  readonly file: string;
  /** The source code, if it is given inline with `-e`. */
  readonly text?: string;
  readonly args: readonly string[];
}

/** Whether all processes of a deployment are Node.js programs, judging by the commands of its first start. */
export function runsOnNode(deployment: ProcessDeployment): boolean {
  return firstCommands(deployment).every((command) => nodeScript(command) !== null);
}

/** The commands with which a deployment starts the first node of each role in its smallest cluster. */
export function firstCommands({
  processes,
  nodes,
  roles,
}: Pick<ProcessDeployment, 'processes'> &
  Partial<Pick<ProcessDeployment, 'nodes' | 'roles'>>): (readonly string[])[] {
  const length = nodes?.min || 1;
  const ids = roles ? nodesIn(topologyOf(roles, length)) : Array.from({ length }, (_, i) => `n${i + 1}`);
  const cluster = ids.map((id, i) => ({
    id,
    ...placementOf(roles, id),
    number: i + 1,
    address: `10.0.0.${i + 1}`,
    data: '/data',
    home: '/home',
  }));
  return cluster
    .filter(({ role }, i) => i === 0 || role !== cluster[i - 1]!.role)
    .flatMap((node) => {
      const declared = callHook('processes', () => processes(node, cluster, { bootstrap: true }));
      if (declared) return declared;
      throw new UsageError(
        `"processes" returns ${declared} for ${node.id}; return an array of { name, command }`,
      );
    })
    .map(({ command }) => command);
}

/** Executables that take the script's path as their first positional argument. */
const RUNNERS = ['node', 'nodejs', 'tsx'];

/** Options whose value is a separate argument. */
const OPTIONS_WITH_VALUE = [
  '-r',
  '--require',
  '--import',
  '--loader',
  '--experimental-loader',
  '-C',
  '--conditions',
];

/** Options, other than `-e`, with which Node runs something other than a script file. */
const NON_SCRIPT_OPTION = /^(-|-p|-pe|--print|--test|--run)(=|$)/;

/** Node's file name for inline code. */
const EVAL_FILE = '[eval]';

/** Returns the script that a command runs with Node, directly or through a shebang, or null if it is not a Node.js program. */
export function nodeScript([program, ...words]: readonly string[]): NodeScript | null {
  if (program === undefined) return null;
  if (!RUNNERS.includes(basename(program)))
    return hasNodeShebang(program) ? { file: program, args: words } : null;
  let at = 0;
  while (words[at]?.startsWith('-')) {
    if (NON_SCRIPT_OPTION.test(words[at]!)) return null;
    if (words[at] === '-e' || words[at] === '--eval')
      return { file: EVAL_FILE, text: words[at + 1] ?? '', args: words.slice(at + 2) };
    at += OPTIONS_WITH_VALUE.includes(words[at]!) ? 2 : 1;
  }
  const file = words[at];
  return file === undefined ? null : { file, args: words.slice(at + 1) };
}

/** Whether a file has a Node shebang, such as `#!/usr/bin/env node`. */
function hasNodeShebang(path: string): boolean {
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
