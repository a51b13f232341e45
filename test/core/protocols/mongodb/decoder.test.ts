// @module-tag randomized
import { expect, test } from 'vitest';
import { callOf } from '../../../../src/core/protocols/mongodb/commands.ts';
import { MONGODB } from '../../../../src/core/protocols/mongodb/mongodb.ts';
import { encodeCommand } from '../../../../src/core/protocols/mongodb/wire.ts';
import { testSplitting } from '../decoder-properties.ts';
import { type Conversation, decode } from '../loopback.ts';

await MONGODB.load!();

test.each([
  [{ find: 'a' }, 'a', ''],
  [{ findAndModify: 'a' }, 'a', 'a'],
  [{ getMore: 1n, collection: 'a' }, 'a', ''],
  [
    {
      aggregate: 'a',
      pipeline: [{ $lookup: { from: 'b', pipeline: [{ $unionWith: 'c' }] } }, { $out: 'd' }],
    },
    'a b c',
    'd',
  ],
  [{ aggregate: 'a', pipeline: [{ $merge: { into: { db: 'x', coll: 'b' } } }] }, 'a b', 'b'],
  [{ bulkWrite: 1, nsInfo: [{ ns: 'x.a' }] }, 'a', 'a'],
  [{ mapReduce: 'a' }, 'a *', '*'],
])('command %$ reads and writes its collections', (command, reads, writes) => {
  expect([callOf(command).reads.join(' '), callOf(command).writes.join(' ')]).toEqual([reads, writes]);
});

const FIND: Conversation = [
  ['client', encodeCommand(0, { find: 'users', filter: { email: 'a@b' }, lsid: { id: 1 }, $db: 'app' })],
  ['server', encodeCommand(1, { cursor: { firstBatch: [{}] }, ok: 1 })],
];

test('a call is readable, and its pattern has no values', () => {
  expect(decode(MONGODB, FIND).calls).toMatchObject([
    { text: 'users.find {"email":"a@b"}', pattern: 'users.find {"email":"?"}', result: { rows: 1 } },
  ]);
});

testSplitting(MONGODB, () => [FIND]);
