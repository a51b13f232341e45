import { dirname, relative, resolve, sep } from 'node:path';
import { quoted } from '../../../core/spec/quoted.ts';
import { callsOf } from './project-test.ts';
import { readProject } from './read-project.ts';

/** The lines that explain how to run a file of another test runner. `momus` is the command that starts Momus. */
export function existingSuiteAdvice(path: string, runner: string, momus: string): string[] {
  const isOutside = relative('', path).startsWith('..');
  const directory = isOutside ? dirname(resolve(path)) : '.';
  const { calls } = readProject(directory, relative(directory, path).replaceAll(sep, '/'))!;
  const shown = calls.filter((call) => call.method === 'start' || call === calls.at(-1));
  const test = [
    "import { test } from 'momus/test';",
    '',
    "test('the API tests have no races', { interleave: true }, async ({ host }) => {",
    ...callsOf(shown.map((call) => ({ ...call, isInProject: false }))).split('\n'),
    '});',
  ];
  return [
    `momus: ${path}: its tests are written for ${runner}, so Momus did not run them.`,
    `To search their requests for races, save these lines as suite.momus.mjs${isOutside ? ' beside them' : ''}, and test that file:`,
    '',
    ...test.map((line) => line && `  ${line}`),
    '',
    `${momus} init ${quoted(path)} writes this test, and adds the project's variables and migrations.`,
  ];
}
