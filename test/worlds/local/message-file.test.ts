// @module-tag slow
// @module-tag serial
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { MessageFile } from '../../../src/worlds/local/hosts/message-file.ts';
import { project } from '../node/project.ts';

test('a message that a killed program has written only in part spoils no other', () => {
  const file = new MessageFile(join(project({}), 'messages'));
  const line = (what: string) => `\n${JSON.stringify({ program: 'a', at: 1, what })}\n`;
  const taken = () => file.take().map(({ what }) => what);
  appendFileSync(file.file, line('ä'.repeat(100_000)));
  appendFileSync(file.file, line('lost').slice(0, -5));
  expect(taken()).toEqual(['ä'.repeat(100_000)]);
  appendFileSync(file.file, `${line('one')}${line('two').slice(0, 20)}`);
  expect(taken()).toEqual(['one']);
  appendFileSync(file.file, line('two').slice(20));
  expect(taken()).toEqual(['two']);
  expect(taken()).toEqual([]);
  file.close();
});
