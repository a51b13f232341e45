// @module-tag slow
// @module-tag serial
import { expect, test } from 'vitest';
import { nightlyUnless } from '../../suite/tags.ts';
import { hasPython } from './has-python.ts';
import { runNodes } from './run-nodes.ts';

const testNode = (program: string) => test.skipIf(program.endsWith('.py') && !hasPython);

/** Correct programs, under faults that they must tolerate. */
const RIGHT = [
  ['log.py', '-w kafka --node-count 2'],
  ['transactions.py', '-w txn-rw-register --consistency-models read-committed --nemesis partition'],
  ['broadcast.mjs', '-w broadcast --nemesis partition,packet:kinds=loss'],
] as const;

for (const [program, line] of RIGHT)
  testNode(program)(`${program} passes: ${line}`, nightlyUnless(program === 'broadcast.mjs'), async () => {
    const { found, ok } = await runNodes(program, line);
    expect(found).toEqual([]);
    expect(ok).toBeGreaterThan(10);
  });

/** First drafts, and what is wrong with each. */
const WRONG = [['counter.py', '-w g-counter -- shared', 'wrong-sum']] as const;

for (const [program, line, kind] of WRONG)
  testNode(program)(`${program} is found out: ${line}`, async () => {
    expect((await runNodes(program, line)).found).toContain(kind);
  });

test('a token that the nodes pass on for ever is no storm', async () => {
  expect((await runNodes('broadcast.mjs', '-w broadcast --rate 3 --time-limit 8 -- token')).found).toEqual(
    [],
  );
});

test('a storm of messages ends the run, and its shape is told', async () => {
  await expect(runNodes('broadcast.mjs', '-w broadcast --time-limit 30 -- storm')).rejects.toThrow(
    /^message storm: [\d,]+ messages for \d+ client operations, \d+ % of them "(gossip|known)", from 5 nodes/,
  );
});
