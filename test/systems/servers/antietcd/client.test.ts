// @module-tag slow
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { randomOf } from '../../../../src/core/world/random.ts';
import { base64, PORT } from '../../../../src/systems/servers/antietcd/api.ts';
import { AntietcdClient } from '../../../../src/systems/servers/antietcd/client.ts';

/** An address of this test alone, so that the usual port is free. */
const ADDRESS = '127.13.7.2';

interface Request {
  readonly compare?: readonly { readonly mod_revision: number }[];
}

/** A follower that answers reads by itself, with what is old, and lets the leader answer what compares. */
function answerOf(url: string, { compare = [] }: Request): unknown {
  const holds = (value: unknown, revision: number) => ({
    kvs: [{ value: base64(JSON.stringify(value)), mod_revision: revision }],
  });
  if (url.endsWith('range')) return holds('old', 1);
  const succeeded = compare[0]!.mod_revision === 2;
  return { succeeded, responses: succeeded ? [] : [{ response_range: holds('new', 2) }] };
}

test('a compare-and-set at a node that answers reads by itself compares with what the leader has', async () => {
  const server = createServer(async (request, response) => {
    response.end(JSON.stringify(answerOf(request.url!, (await json(request)) as Request)));
  });
  await new Promise<void>((listening) => server.listen(PORT, ADDRESS, listening));
  const nodes = [{ id: 'n1', number: 1, address: ADDRESS, data: '/data', home: '/home' }];
  const client = new AntietcdClient({ process: 0, nodes, random: randomOf(1), timeout: 1e9 });
  await client.open('n1');
  const cas = (from: string) => client.invoke({ f: 'cas', key: 'x', value: [from, 'newer'] });
  expect(await cas('new')).toEqual({ type: 'ok' });
  expect(await cas('old')).toEqual({ type: 'fail', error: 'mismatch' });
  await client.close();
  server.closeAllConnections();
  server.close();
});
