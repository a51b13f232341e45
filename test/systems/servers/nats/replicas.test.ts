// @module-tag slow
import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { equalReplicas, MONITOR_PORT } from '../../../../src/systems/servers/nats/replicas.ts';

/** Each test gets new addresses, because a fork in another thread can keep a closed socket open until its exec. */
let subnet = 82;

/** Checks fake servers that have so many messages at one sequence number. A server without a number is down. */
async function compare(...counts: (number | undefined)[]): Promise<string | null> {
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
    const status = {
      account_details: [{ stream_detail: [{ name: 's', state: { messages, last_seq: 9 } }] }],
    };
    const server = createServer((_, response) =>
      response.setHeader('connection', 'close').end(JSON.stringify(status)),
    );
    onTestFinished(async () => void (await once(server.close(), 'close')));
    await once(server.listen(MONITOR_PORT, nodes[i]!.address), 'listening');
  }
  return equalReplicas('s', 0).check(nodes, { run: async () => '' });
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
