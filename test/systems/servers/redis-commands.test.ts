import { expect, test } from 'vitest';
import { readCommands } from '../../../src/systems/servers/shared/redis/commands.ts';

test('replies with times are volatile, even if the server does not flag them', async () => {
  const names = ['hget', 'hpttl', 'httl', 'hexpiretime'];
  const redis = { call: async () => names.map((name) => [name, -2, ['readonly'], 1, 1, 1, ['@hash'], []]) };
  const commands = await readCommands(redis as never);
  expect(Object.entries(commands).map(([name, { output }]) => [name, output])).toEqual([
    ['HEXPIRETIME', 'volatile'],
    ['HGET', undefined],
    ['HPTTL', 'volatile'],
    ['HTTL', 'volatile'],
  ]);
});
