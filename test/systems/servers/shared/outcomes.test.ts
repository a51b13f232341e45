import type { Redis } from 'ioredis';
import { expect, test } from 'vitest';
import type { KnownError } from '../../../../src/core/errors/error-table.ts';
import type { Completion } from '../../../../src/core/world/client.ts';
import type { ServerClientContext } from '../../../../src/core/world/process-deployment.ts';
import { randomOf } from '../../../../src/core/world/random.ts';
import { ERRORS as ETCD } from '../../../../src/systems/servers/etcd/api.ts';
import { ERRORS as NATS } from '../../../../src/systems/servers/nats/client.ts';
import { ERRORS as POSTGRES } from '../../../../src/systems/servers/postgres/errors.ts';
import { RedisClient } from '../../../../src/systems/servers/shared/redis/client.ts';
import { type Attempt, ServerClient } from '../../../../src/systems/servers/shared/server-client.ts';

const CONTEXT: ServerClientContext = { process: 0, nodes: [], random: randomOf(1), timeout: 1e9 };

/** A client whose operations send a write, and then throw their argument. */
class Failing extends ServerClient {
  async close(): Promise<void> {}

  protected async perform({ value }: { readonly value: unknown }, attempt: Attempt): Promise<Completion> {
    attempt.changes = true;
    throw value;
  }
}

test.each<[string, readonly KnownError[], string, string, string]>([
  ['etcd', ETCD, '', 'etcdserver: mvcc: database space exceeded', 'info'],
  ['etcd', ETCD, '', 'etcdserver: too many requests', 'fail'],
  ['etcd', ETCD, 'ECONNREFUSED', 'connect ECONNREFUSED', 'fail'],
  ['etcd', ETCD, '', 'the proxy got ECONNREFUSED on its second try', 'info'],
  ['PostgreSQL', POSTGRES, '53100', 'could not write to log file: No space left on device', 'info'],
  ['PostgreSQL', POSTGRES, '58030', 'could not fdatasync file "000000010000000000040001"', 'info'],
  ['PostgreSQL', POSTGRES, '40001', 'could not serialize access', 'fail'],
  ['NATS', NATS, '10077', 'JetStream: cannot write block 503', 'info'],
  ['NATS', NATS, '10008', 'JetStream: JetStream system temporarily unavailable', 'info'],
  ['NATS', NATS, '10164', 'JetStream: wrong last sequence', 'fail'],
  ['NATS', NATS, '10077', 'JetStream: connection refused', 'info'],
])('%s: the error of a write is classified by the table', async (_, errors, code, message, type) => {
  const invocation = { f: 'write', value: Object.assign(new Error(message), { code }) };
  expect((await new Failing(CONTEXT, errors).invoke(invocation)).type, message).toBe(type);
});

test.each([
  ['set', 'fail'],
  ['wait', 'info'],
])('Redis: an error from %s is %s', async (failing, type) => {
  const redis = {
    set: async () => 'OK',
    [failing]: () => Promise.reject(new Error('MASTERDOWN Link with MASTER is down')),
  };
  const locator = { locate: async () => redis as unknown as Redis, forget() {}, close() {} };
  const client = new RedisClient(CONTEXT, locator, { wait: 1, parts: 1 });
  expect(await client.invoke({ f: 'write', key: 1, value: 1 })).toEqual({ type, error: 'masterdown' });
});

test('an internal error is recorded with its code', async () => {
  const value = Object.assign(new Error('unexpected data beyond EOF'), { code: 'XX000' });
  expect(await new Failing(CONTEXT, POSTGRES).invoke({ f: 'write', value } as never)).toEqual({
    type: 'info',
    error: 'XX000: unexpected data beyond EOF',
  });
});
