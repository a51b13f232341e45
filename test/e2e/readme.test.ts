// @module-tag slow
// @module-tag e2e
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { blocksIn, commandsOf, README, textOf } from '../docs/page.ts';
import { testPage } from '../docs/run-page.ts';
import { projects } from './project.ts';

const { installed } = projects();

testPage(README, () => join(installed().directory, 'node_modules/momus'));

test('these examples include a partition of etcd, whose violation is replayed, saved and fails as a regression', () => {
  const commands = blocksIn(textOf(README)).flatMap(commandsOf);
  expect(commands.flatMap(({ line, shown }) => [line, ...shown]).join('\n')).toMatch(
    /momus test etcd.*^✗ (\S+) - violated.*timeline.*partition:.*momus replay.*momus save (\S+).*momus regress.*^✗ \S+\2\.yaml +\1/ms,
  );
});
