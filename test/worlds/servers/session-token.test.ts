import { expect, test } from 'vitest';
import { programClient } from '../../../src/core/world/client-program.ts';
import type { NodeLocation } from '../../../src/core/world/node-location.ts';
import { resultRulesOf } from '../../../src/run/worlds/result-rules.ts';
import { ClientPrograms } from '../../../src/worlds/servers/client-programs/client-programs.ts';

/** Performs one operation with a new driver, which responds with `token`. Returns the driver's input and the new token. */
async function exchange(session: unknown, token = 'null') {
  let line = '';
  const programs = new ClientPrograms(
    (_, { onOutput }) => ({
      write(text) {
        line = text;
        onOutput('stdout', `{"type":"ok","session": ${token} ,"value":{"session":1}}\n`);
      },
      kill() {},
    }),
    resultRulesOf({ name: 'register' }),
  );
  const client = programClient(['driver'])({ process: 0, nodes: [{ id: 'n1' } as NodeLocation], programs });
  await client.open('n1');
  const completion = await client.invoke({ f: 'read', value: null, session });
  return { line, session: completion.session };
}

test.each(['0', '"7"', '"\\",}"', '{"n1":[18446744073709551615,1.0]}'])(
  'the next driver receives the token %s unchanged',
  async (token) => {
    const first = await exchange(undefined, token);
    expect((await exchange(first.session)).line).toContain(`"session":${token}}`);
  },
);

test.each(['null', '""'])('%s is no new token', async (token) => {
  expect((await exchange(undefined, token)).session).toBeUndefined();
});

test('an operation without a token has no field for it', async () => {
  expect((await exchange(undefined)).line).not.toContain('session');
});
