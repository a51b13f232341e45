// @module-tag slow
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, test } from 'vitest';
import type { Completion } from '../../../../src/core/world/client.ts';
import type { NodeLocation } from '../../../../src/core/world/process-deployment.ts';
import { randomOf } from '../../../../src/core/world/random.ts';
import { NatsClient } from '../../../../src/systems/servers/nats/client.ts';
import { CLIENT_PORT } from '../../../../src/systems/servers/nats/connection.ts';

const WRITE = { f: 'write', key: 'x', value: 1 };

/** Each test gets a new address, because a fork in another thread can keep a closed socket open until its exec. */
let host = 0;
const newAddress = () => `127.0.42.${++host}`;

/** Handles a request. `target` is its reply subject and the ID of the client's subscription. */
type Handler = (socket: Socket, target: string) => void;

/** Starts a fake server that speaks just enough of the NATS protocol for one request. Returns its address. */
async function serve(handle: Handler): Promise<string> {
  const address = newAddress();
  const server = createServer((socket) => {
    let subscription = '';
    socket.write(`INFO ${JSON.stringify({ version: '2.12.0', headers: true, max_payload: 1024 })}\r\n`);
    createInterface({ input: socket }).on('line', (line) => {
      const [verb, , argument = ''] = line.split(' ');
      if (verb === 'PING') socket.write('PONG\r\n');
      if (verb === 'SUB') subscription = argument;
      if (verb === 'PUB' || verb === 'HPUB') handle(socket, `${argument} ${subscription}`);
    });
  }).listen(CLIENT_PORT, address);
  await once(server, 'listening');
  onTestFinished(() => server[Symbol.asyncDispose]());
  return address;
}

async function write(address: string, timeout = 30e9): Promise<Completion> {
  const node = { id: 'n1', address } as NodeLocation;
  const context = { process: 0, nodes: [node], random: randomOf(1), timeout };
  const client = new NatsClient(context, { reads: 'leader', padding: 0 });
  await client.open(node.id);
  return client.invoke(WRITE).finally(() => client.close());
}

function respond(body: object): Handler {
  const text = JSON.stringify(body);
  return (socket, target) => socket.write(`MSG ${target} ${text.length}\r\n${text}\r\n`);
}

test.each<[string, Handler, Completion]>([
  ['an acknowledgement', respond({ seq: 1 }), { type: 'ok' }],
  [
    'a wrong sequence number',
    respond({ error: { err_code: 10071, description: 'wrong last sequence: 2' } }),
    { type: 'fail', error: 'conflict' },
  ],
  [
    'the status 503',
    (socket, target) => socket.write(`HMSG ${target} 16 16\r\nNATS/1.0 503\r\n\r\n\r\n`),
    { type: 'fail', error: 'no-responders' },
  ],
  ['a closed connection', (socket) => socket.end(), { type: 'info', error: 'connection-closed' }],
])("the library's report of %s decides the outcome of a write", async (_, handle, completion) => {
  expect(await write(await serve(handle))).toEqual(completion);
});

test('a write without a response is indeterminate', async () => {
  expect(await write(await serve(() => {}), 20e6)).toEqual({ type: 'info', error: 'timeout' });
});

test('a write to a server that is down definitely fails', async () => {
  expect(await write(newAddress())).toEqual({ type: 'fail', error: 'connection-refused' });
});
