// @module-tag slow
// @module-tag e2e
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { blocksIn, commandsOf, README, textOf } from '../docs/page.ts';
import { testPage } from '../docs/run-page.ts';
import { projects } from './project.ts';

const { installed } = projects();

testPage(README, () => join(installed().directory, 'node_modules/momus'));

test('these examples include a campaign of etcd, whose finding is saved and fails as a regression', () => {
  const commands = blocksIn(textOf(README)).flatMap(commandsOf);
  expect(commands.flatMap(({ line, shown }) => [line, ...shown]).join('\n')).toMatch(
    /momus campaign etcd.*^✗ (\S+) in etcd.*momus save (\S+).*momus regress.*^✗ \S+\2\.yaml +\1/ms,
  );
});
