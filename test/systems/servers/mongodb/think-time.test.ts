import { expect, test } from 'vitest';
import type { Run } from '../../../../src/systems/servers/mongodb/commands.ts';
import { scriptedSession } from './scripted-session.ts';

test('a transaction pauses between its statements, but not before the first or before the commit', async () => {
  const sentAtPause: number[] = [];
  const { session, sent, options } = scriptedSession(...Array(4).fill({ ok: 1 }));
  options.thinkTime = () => sentAtPause.push(sent.length);
  const body = async (run: Run) => {
    for (const find of ['a', 'b', 'c']) await run('momus', { find });
    return { type: 'ok' } as const;
  };
  await session.transact(
    { readConcern: 'local', writeConcern: {}, isReadOnly: true, body },
    { changes: false },
  );
  expect(sentAtPause).toEqual([1, 2]);
  expect(sent.map((command) => command.find ?? Object.keys(command)[0])).toEqual([
    'a',
    'b',
    'c',
    'commitTransaction',
  ]);
});
