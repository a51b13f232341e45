// @module-tag slow
import { describe, expect, test } from 'vitest';
import type { Invocation } from '../../../../src/core/world/client.ts';
import { Timestamp } from '../../../../src/systems/servers/mongodb/bson.ts';
import { Operations } from '../../../../src/systems/servers/mongodb/operations.ts';
import { type Step, scriptedSession } from './scripted-session.ts';

const RESET = new Error('ECONNRESET');
const DONE = { ok: 1 };
const ONE = { ok: 1, n: 1 };
const NONE = { ok: 1, n: 0 };
const STEPPED_DOWN = { writeConcernError: { code: 189, errmsg: 'stepped down' } };
const DUPLICATE = { ...NONE, writeErrors: [{ code: 11000, errmsg: 'duplicate key' }] };
const TRANSIENT = { ok: 0, errorLabels: ['TransientTransactionError'] };
const WRITE_CONFLICT = { ...TRANSIENT, code: 112 };
const NO_SUCH_TRANSACTION = { ...TRANSIENT, code: 251 };

const WRITE: Invocation = { f: 'write', key: 'x0', value: 1 };
const CAS: Invocation = { f: 'cas', key: 'x0', value: [1, 2] };
const CREATE: Invocation = { f: 'cas', key: 'x0', value: [null, 2] };
const APPEND: Invocation = { f: 'txn', value: [['append', 1, 1]] };
const READ: Invocation = { f: 'txn', value: [['r', 1, null]] };

function found(...values: unknown[]): Step {
  return { ok: 1, cursor: { id: 0n, firstBatch: values.map((value) => ({ value })) } };
}

/** Performs an operation with write concern 1, and classifies a rejection as the client does. */
async function perform(operation: Invocation, ...steps: Step[]) {
  const { session, sent } = scriptedSession(...steps);
  const concerns = { 'write-concern': '1', 'read-concern': 'local', 'txn-read-concern': 'snapshot' };
  const attempt = { changes: false };
  const outcome = await new Operations(session, concerns, '').perform(operation, attempt).then(
    ({ type, error }) => error ?? type,
    () => (attempt.changes ? 'info' : 'fail'),
  );
  return { outcome, sent, names: sent.map((command) => Object.keys(command)[0]) };
}

const OUTCOMES: [title: string, outcome: string, operation: Invocation, steps: Step[]][] = [
  ['a write that was never sent', 'fail', WRITE, []],
  ['a write without a reply, whose retries are refused', 'info', WRITE, [RESET]],
  ['a write whose retry is confirmed', 'ok', WRITE, [RESET, ONE]],
  ['a write that misses its write concern', 'info', WRITE, [{ ...ONE, ...STEPPED_DOWN }]],
  ['a write with an unknown error', 'info', WRITE, [{ ok: 0, code: 8 }, ONE]],
  ['a cas that matches nothing, confirmed by a read', 'mismatch', CAS, [NONE, found(3)]],
  ['a cas that matches nothing, contradicted by a read', 'conflict', CAS, [NONE, found(1)]],
  ['a cas that matches nothing, unconfirmed', 'fail', CAS, [NONE, RESET]],
  ['a cas whose retry matches nothing', 'info', CAS, [RESET, NONE, found(3)]],
  ['a cas from null on an existing key', 'mismatch', CREATE, [DUPLICATE, found(3)]],
  ['a cas from null whose retry finds the key', 'info', CREATE, [RESET, DUPLICATE, found(3)]],
  ['a transaction that breaks before its commit', 'fail', APPEND, [RESET]],
  ['a commit without a reply', 'info', APPEND, [ONE, RESET]],
  ['a commit whose retry is confirmed', 'ok', APPEND, [ONE, RESET, DONE]],
  ['a commit whose retry proves an abort', 'fail', APPEND, [ONE, RESET, NO_SUCH_TRANSACTION]],
  ['an abort that may be rolled back', 'info', APPEND, [ONE, { ...NO_SUCH_TRANSACTION, ...STEPPED_DOWN }]],
  ['a read-only transaction that does not commit', 'fail', READ, [found([1]), RESET]],
];

test.each(OUTCOMES)('%s: %s', async (_, outcome, operation, steps) => {
  expect((await perform(operation, ...steps)).outcome).toBe(outcome);
});

describe('retries', () => {
  test('a write keeps its transaction number', async () => {
    const { sent } = await perform(WRITE, RESET, ONE);
    expect(sent.map(({ txnNumber }) => txnNumber)).toEqual([1n, 1n]);
  });

  test('a commit is retried with write concern majority and the recovery token', async () => {
    const recoveryToken = { recoveryShardId: 'shard-a' };
    const { sent } = await perform(APPEND, { ...ONE, recoveryToken }, RESET, DONE);
    expect(sent.slice(1)).toMatchObject([
      { commitTransaction: 1, txnNumber: 1n, writeConcern: { w: 1 } },
      { commitTransaction: 1, txnNumber: 1n, writeConcern: { w: 'majority' }, recoveryToken },
    ]);
  });

  test('a transaction runs again after a transient error, with a new number and a later snapshot', async () => {
    const time = new Timestamp(7n);
    const conflict = { ...WRITE_CONFLICT, operationTime: time, $clusterTime: { clusterTime: time } };
    const { outcome, names, sent } = await perform(APPEND, conflict, DONE, ONE, DONE);
    expect(outcome).toBe('ok');
    expect(names).toEqual(['update', 'abortTransaction', 'update', 'commitTransaction']);
    expect(sent[2]).toMatchObject({
      txnNumber: 2n,
      startTransaction: true,
      readConcern: { level: 'snapshot', afterClusterTime: time },
    });
  });

  test('a transaction that may have committed does not run again', async () => {
    const { outcome, names } = await perform(APPEND, ONE, RESET, WRITE_CONFLICT);
    expect(outcome).toBe('info');
    expect(names.filter((name) => name === 'update')).toHaveLength(1);
  });
});

test('a mismatch is confirmed by a linearizable read, whatever the read concern', async () => {
  const { sent } = await perform(CAS, NONE, found(3));
  expect(sent[1]).toMatchObject({ readConcern: { level: 'linearizable' } });
});

test('a transfer without funds is aborted', async () => {
  const transfer = { f: 'transfer', value: { from: 0, to: 1, amount: 5 } };
  const { outcome, names } = await perform(transfer, ONE, NONE, DONE);
  expect(outcome).toBe('insufficient');
  expect(names).toEqual(['update', 'update', 'abortTransaction']);
});
