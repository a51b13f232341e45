import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { virtualSupport } from '../../../src/worlds/traced/support.ts';
import { CRASH_PROJECT } from '../../cli/crash-project.ts';
import { momus } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';

const support = await virtualSupport();
const temporary = temporaryFolder();

function tested(name: string, file: string, ...flags: string[]) {
  const project = temporary(name.replace(' ', '-'));
  mkdirSync(project);
  for (const [path, text] of Object.entries(CRASH_PROJECT)) writeFileSync(join(project, path), text);
  return momus('test', join(project, file), '-t', name, '--store', join(project, 'store'), ...flags);
}

test.runIf(support === true)('crash points find a file that a traced program rewrites in place', async () => {
  const { code, out } = await tested('in place', 'traced.test.mjs');
  expect([code, out]).toEqual([1, expect.stringMatching(/loses power after the truncation of\s+\S*data/)]);
});

test.runIf(support === true)('a traced program that syncs and renames recovers', async () => {
  const { code, out } = await tested('safely', 'traced.test.mjs');
  expect([code, out]).toEqual([0, expect.stringMatching(/\d+ crash states recover/)]);
});

test.runIf(support === true)('a power loss strikes just after the response of a traced server', async () => {
  const { code, out } = await tested('aimed', 'db.test.mjs', '--world', 'virtual');
  expect([code, out]).toEqual([1, expect.stringContaining('hint: db responded to "PUT /1"')]);
});
