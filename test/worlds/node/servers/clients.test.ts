import { expect, test } from 'vitest';
import { semanticsOf } from '../../../../src/core/world/semantics.ts';
import { dumpOf } from '../../../../src/systems/servers/shared/redis/dump.ts';
import { Clients } from '../../../../src/worlds/node/servers/control-process/clients.ts';

const EMPTY_HASH: Record<string, unknown> = { KEYS: ['h'], TYPE: 'hash', HLEN: 0 };

test.each([
  [7, 'a hash still has expired fields'],
  [8, 'a hash exists without any field'],
])('under semantics %i, the dump of an empty Redis hash fails with "%s"', async (semantics, error) => {
  const redis = { call: async (command: string) => EMPTY_HASH[command] ?? [] };
  const client = {
    open() {},
    invoke: () => dumpOf(redis as never).catch(({ message }) => ({ type: 'fail', error: message })),
  };
  const clients = new Clients(
    { newClient: () => client } as never,
    { semantics: semanticsOf({ semantics }) } as never,
    () => expect.unreachable(),
  );
  await clients.open(0, 0, '0', 'n1');
  expect(await clients.invoke(0, '{}')).toEqual({ type: 'fail', error });
});
