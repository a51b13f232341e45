// @module-tag slow
import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { equalReplicas, MONITOR_PORT } from '../../../../src/systems/servers/nats/replicas.ts';

/** Each test gets new addresses, because a fork in another thread can keep a closed socket open until its exec. */
let subnet = 82;

/** Checks fake servers that have so many messages at one sequence number, or this state. A server without either is down. */
async function compare(...counts: (number | object | undefined)[]): Promise<unknown> {
  subnet++;
  const nodes = counts.map((_, i) => ({
    id: `n${i + 1}`,
    number: i + 1,
    address: `127.0.${subnet}.${i + 1}`,
    data: '',
    home: '',
  }));
  for (const [i, messages] of counts.entries()) {
    if (messages === undefined) continue;
    const state = typeof messages === 'number' ? { messages, last_seq: 9 } : messages;
    const status = { account_details: [{ stream_detail: [{ name: 's', state }] }] };
    const server = createServer((_, response) =>
      response.setHeader('connection', 'close').end(JSON.stringify(status)),
    );
    onTestFinished(async () => void (await once(server.close(), 'close')));
    await once(server.listen(MONITOR_PORT, nodes[i]!.address), 'listening');
  }
  return equalReplicas('s', { pause: 0 }).check(nodes, { run: async () => '' });
}

test('equal replicas pass', async () => {
  expect(await compare(9, 9, 9)).toBeNull();
});

test('a node that is down prevents a pass, and the error says why', async () => {
  await expect(compare(9, undefined, 9)).rejects.toThrow(/n2: .*ECONNREFUSED/);
});

test('a node that is down hides no difference between the others', async () => {
  expect(await compare(9, undefined, 7)).toContain('n1 has 9, n3 has 7');
});

const at = (sequence: number, time: string) => ({ messages: 3, last_seq: sequence, last_ts: time });

test('replicas that number one message differently have diverged', async () => {
  const time = '2026-01-05T09:00:01.000000007Z';
  expect(await compare(at(9, time), at(8, time))).toEqual({
    diverged: expect.stringContaining('n1 at 9, n2 at 8'),
  });
});

test.each([
  ['2026-01-05T09:00:01.000000007Z', '2026-01-05T09:00:01.000000006Z'],
  ['0001-01-01T00:00:00Z', '0001-01-01T00:00:00Z'],
])('a replica that is only behind has not diverged: %s and %s', async (newer, older) => {
  await expect(compare(at(9, newer), at(8, older))).rejects.toThrow('did not all settle');
});
