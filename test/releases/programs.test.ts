// A program that follows the manual of the last release keeps working. The type check compiles the files in `programs`.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { momus } from '../cli/momus.ts';
import * as program from './programs/0.10.0.ts';
import * as exported from './programs/exports-0.10.0.ts';

test('a program for 0.10.0 declares roles, and changes the quorums of Raft', async () => {
  expect(program.hasRoles()).toBe(true);
  expect(await program.ownSpec()).toBe(true);
});

test('the values of 0.10.0 are still exported', () => {
  expect(Object.entries(exported).filter(([, value]) => value === undefined)).toEqual([]);
});

test('the commands of 0.10.0 still take their flags', async () => {
  const file = new URL('programs/flags-0.10.0.json', import.meta.url);
  const flags: Record<string, string[]> = JSON.parse(readFileSync(file, 'utf8'));
  for (const [command, known] of Object.entries(flags)) {
    const { out } = await momus(...command.split(' '), '--help');
    const gone = known.filter((flag) => !flagsIn(out).includes(flag));
    expect({ command, gone }).toEqual({ command, gone: [] });
  }
});

/** `--seed <>`, `--report []`, `--json`: the flags in the help of a command, with what follows them. */
function flagsIn(help: string): string[] {
  return [...help.matchAll(/^ {2}(?:-\w, )?(--[\w-]+)(?: ([<[])[^>\]]+([>\]]))?/gm)].map(
    ([, name, open, close]) => (open === undefined ? name! : `${name} ${open}${close}`),
  );
}
