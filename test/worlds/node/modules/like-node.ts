import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import { hostFoldersOf } from '../../../../src/worlds/node/files/project-folders.ts';
import { project } from '../project.ts';
import { runPrograms } from '../world.ts';

/**
 * The first of these files does in the simulation what it does with the real `node`: it prints the same, and ends with the same code. `links`:
 * symbolic ones, by their paths. `main`: another path to start with.
 */
export function expectLikeNode(
  files: Readonly<Record<string, string>>,
  links: Readonly<Record<string, string>> = {},
  main = Object.keys(files)[0]!,
): void {
  const folder = project(files);
  for (const [path, target] of Object.entries(links)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    symlinkSync(target, join(folder, path));
  }
  const real = spawnSync(process.execPath, [join(folder, main)], { cwd: folder, encoding: 'utf8', env: {} });
  const folders = hostFoldersOf(join(folder, main));
  const { machine } = runPrograms({ machine: main }, { cwd: folder, folders });
  expect({ stdout: plain(machine.stdout), stderr: plain(machine.stderr), code: machine.code }).toEqual({
    stdout: plain(real.stdout),
    stderr: plain(real.stderr),
    code: real.status,
  });
}

/** Without what belongs to the one process, and without the names that the engine finds for functions of Node's library. */
function plain(output: string): string {
  return output
    .replace(/\n {4}at node:internal\/main\/run_main_module[^\n{]*/g, '')
    .replace(/ {4}at [^\n(]*\(?(node:[^\n)]*)\)?/g, '$1')
    .replace(/\(node:\d+\)/g, '')
    .replace(/\n\nNode\.js v.*\n$/, '')
    .replace(/^\n?(\/|node:|file:)[^\n]*\n[^\n]*\n *\^+\n\n?/, '')
    .trim();
}
