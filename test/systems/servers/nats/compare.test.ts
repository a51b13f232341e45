import { expect, test } from 'vitest';
import { isSame } from '../../../../histories/compared-operations.ts';
import { isRejection, rejectionOf } from '../../../../src/systems/servers/nats/compare/rejections.ts';
import type { NatsRequest } from '../../../../src/systems/servers/nats/compare/requests.ts';
import { streamOf } from '../../../../src/systems/servers/nats/compare/responses.ts';
import { JetStreamError } from '../../../../src/systems/servers/nats/connection.ts';
import { apiOf, generated, neverGenerated } from '../../../workloads/compare/generated.ts';

test('the list of commands includes those that are never generated', () => {
  const unused = neverGenerated('nats');
  expect(unused).toEqual(expect.arrayContaining(['STREAM.SNAPSHOT', 'SERVER.REMOVE']));
  expect([unused.length, apiOf('nats').commands.length]).toEqual([16, 46]);
});

test.each(['STEPDOWN', 'deny_delete', 'sealed'])('%s is generated only without a reference node', (word) => {
  expect(JSON.stringify(generated('nats', false))).toContain(word);
  expect(JSON.stringify(generated('nats', true))).not.toContain(word);
});

test('only the next request repeats the ID of a message', () => {
  const ids = generated<NatsRequest>('nats', true).map(({ headers }) => headers?.['Nats-Msg-Id']);
  // Each seed has 500 requests, and numbers its messages from 0.
  const distances = ids.flatMap((id, i) => (id === undefined ? [] : [i - ids.indexOf(id, i - (i % 500))]));
  expect(new Set(distances)).toEqual(new Set([0, 1]));
});

test('requests use the sequence numbers of earlier responses', () => {
  const requests = generated<NatsRequest>('nats', true, {
    PUBLISH: { stream: 'S0', subject: 'S0.a', seq: 700 },
  });
  expect(requests.map(({ headers }) => headers?.['Nats-Expected-Last-Sequence'])).toContain('700');
  expect(requests.map(({ body }) => body?.seq)).toContain(699);
});

test('the number of messages is compared unless acknowledgements remove them', () => {
  const info = (name: string, messages: number, num_replicas: number, last_seq = 5) =>
    streamOf({ config: { name, num_replicas }, state: { messages, last_seq } });
  expect(isSame(info('S0', 2, 3), info('S0', 2, 1))).toBe(true);
  expect(isSame(info('S0', 2, 3), info('S0', 1, 1))).toBe(false);
  expect(isSame(info('WORK', 2, 3), info('WORK', 1, 1))).toBe(true);
  expect(isSame(info('WORK', 2, 3), info('WORK', 2, 1, 4))).toBe(false);
});

test.each([
  [10071, 'wrong last sequence: 3', true],
  [10077, 'maximum messages exceeded', true],
  [10077, 'write 1.blk: input/output error', false],
  [10008, 'JetStream system temporarily unavailable', false],
])('error %i, "%s", is a rejection: %s', (err_code, description, expected) => {
  expect(isRejection(new JetStreamError({ err_code, description }))).toBe(expected);
});

const PUBLISH = { command: 'PUBLISH', stream: 'S0', data: 'v' };
const LONG = { ...PUBLISH, data: 'long'.repeat(300) };
const SUBJECT_SEQUENCE = { 'Nats-Expected-Last-Subject-Sequence': '3' };
const OTHER_STREAM = { 'Nats-Expected-Stream': 'other' };

test.each<[string, number, number, boolean, NatsRequest]>([
  ['a read', 10059, 10037, false, { command: 'STREAM.MSG.GET', stream: 'S0' }],
  ['a read of a consumer', 10059, 10014, false, { command: 'CONSUMER.INFO', stream: 'S0' }],
  ['a short publish', 10054, 10071, false, { ...PUBLISH, headers: SUBJECT_SEQUENCE }],
  ['a long publish', 10054, 10077, false, LONG],
  ['a long conditional publish', 10054, 10071, true, { ...LONG, headers: SUBJECT_SEQUENCE }],
  ['a long conditional publish', 10054, 10059, false, { ...LONG, headers: SUBJECT_SEQUENCE }],
  ['a publish with one condition', 10060, 10071, false, { ...PUBLISH, headers: OTHER_STREAM }],
  [
    'a publish with two',
    10060,
    10071,
    true,
    { ...PUBLISH, headers: { ...OTHER_STREAM, ...SUBJECT_SEQUENCE } },
  ],
  [
    'a publish after an ID',
    10070,
    10077,
    true,
    { ...PUBLISH, headers: { 'Nats-Expected-Last-Msg-Id': 'm' } },
  ],
])('for %s, the errors %i and %i are equal: %s', (_, a, b, expected, request) => {
  const responseWith = (err_code: number) =>
    rejectionOf(request, new JetStreamError({ err_code, description: `error ${err_code}` }));
  expect(isSame(responseWith(a), responseWith(b))).toBe(expected);
});

test('the deletion of a missing message has one response, which differs from that of a forbidden deletion', () => {
  const codeOf = (err_code: number, description: string) =>
    rejectionOf({ command: 'STREAM.MSG.DELETE' }, new JetStreamError({ err_code, description })).error;
  expect(codeOf(10057, 'no message found')).toBe(codeOf(10043, 'sequence 3 not found'));
  expect(codeOf(10057, 'message delete not permitted')).toBe('10057');
});

test('a power loss may lose writes unless the server syncs each', () => {
  expect(apiOf('nats').caveats).toContain('unsynced-writes');
  expect(apiOf('nats', { sync: 'always' }).caveats).not.toContain('unsynced-writes');
  expect(apiOf('nats', { sync: 'always', settings: 'jetstream.sync_interval=1s' }).caveats).toContain(
    'unsynced-writes',
  );
});

test.each<[NatsRequest, string]>([
  [
    { command: 'KV.DELETE', subject: '$KV.B.a', data: '', headers: { 'KV-Operation': 'DEL' } },
    "nats request '$KV.B.a' '' -H KV-Operation:DEL",
  ],
  [
    { command: 'STREAM.CREATE', stream: 'S0', body: { name: 'S0' } },
    `nats request '$JS.API.STREAM.CREATE.S0' '{"name":"S0","num_replicas":'\${REPLICAS:-1}'}'`,
  ],
  [
    { command: 'NAK', stream: 'S0', consumer: 'c0', body: { batch: 2 } },
    'nats consumer next S0 c0 --count=2 --nak',
  ],
])('%j is printed for the nats CLI', (request, text) => {
  expect(apiOf('nats').format!(request)).toBe(text);
});
