// @module-tag slow
// @module-tag serial
import { expect, test } from 'vitest';
import { hasPython } from './has-python.ts';
import { runNodes } from './run-nodes.ts';

const testNode = (program: string) => test.skipIf(program.endsWith('.py') && !hasPython);

/** Programs in three languages that keep what they promise, under faults that they must bear. */
const RIGHT = [
  ['echo.sh', '-w echo --rate 20'],
  ['unique_ids.py', '-w unique-ids --nemesis partition,pause --availability total'],
  ['broadcast.mjs', '-w broadcast --nemesis partition,packet:kinds=loss'],
  ['counter.py', '-w g-counter'],
  ['log.py', '-w kafka --node-count 2'],
  ['transactions.py', '-w txn-rw-register --consistency-models read-committed --nemesis partition'],
] as const;

for (const [program, line] of RIGHT)
  testNode(program)(`${program} passes: ${line}`, async () => {
    const { found, ok } = await runNodes(program, line);
    expect(found).toEqual([]);
    expect(ok).toBeGreaterThan(10);
  });

/** First drafts, and what is wrong with each. */
const WRONG = [
  ['unique_ids.py', '-w unique-ids -- counter', 'duplicated'],
  ['broadcast.mjs', '-w broadcast --nemesis partition:interval=300ms,duration=1s -- once', 'missing'],
  ['counter.py', '-w g-counter -- shared', 'wrong-sum'],
  ['log.py', '-w kafka --node-count 2 -- local', 'inconsistent-offsets'],
  [
    'transactions.py',
    '-w txn-rw-register --consistency-models read-committed --rate 300 --concurrency 4n --node-count 2 --latency 20 --latency-dist exponential -- piecemeal',
    'G1b',
  ],
] as const;

for (const [program, line, kind] of WRONG)
  testNode(program)(`${program} is found out: ${line}`, async () => {
    expect((await runNodes(program, line)).found).toContain(kind);
  });

test('a storm of messages ends the run, and its shape is told', async () => {
  await expect(runNodes('broadcast.mjs', '-w broadcast --time-limit 30 -- storm')).rejects.toThrow(
    /^message storm: [\d,]+ messages for \d+ client operations, \d+ % of them "(gossip|known)", from 5 nodes/,
  );
});

test('a storm is found on a slow machine, too, and not where nodes send by the clock or pass a token on', async () => {
  const line = '-w broadcast --rate 3 --time-limit 8';
  await expect(runNodes('broadcast.mjs', `${line} -- storm 0.2`)).rejects.toThrow('message storm');
  expect((await runNodes('broadcast.mjs', `${line} -- beat`)).found).toEqual([]);
  expect((await runNodes('broadcast.mjs', `${line} -- token`)).found).toEqual([]);
});
