import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { temporaryDirectory } from '../../../src/core/runtime/temporary-directory.ts';

const INBOX = new URL('../../../dist/src/core/function-test/program-messages/line-inbox.js', import.meta.url);

test('a temporary directory exists until it is removed', () => {
  const directory = temporaryDirectory('momus-test-');
  expect(existsSync(directory.path)).toBe(true);
  directory.remove();
  expect(existsSync(directory.path)).toBe(false);
});

test('the file to which programs report does not survive SIGKILL', async () => {
  const program = `import { LineInbox } from '${INBOX}'; console.log(new LineInbox().file); setInterval(() => {}, 1000);`;
  const child = execa('node', ['--input-type=module', '-e', program], { reject: false });
  const directory = dirname(String((await once(child.stdout, 'data'))[0]));
  expect(existsSync(directory)).toBe(true);
  child.kill('SIGKILL');
  await expect.poll(() => existsSync(directory)).toBe(false);
});
