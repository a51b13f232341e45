// @module-tag randomized
import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { REDIS } from '../../../../src/core/protocols/redis/redis.ts';
import { encodeCommands } from '../../../../src/core/protocols/redis/resp.ts';
import { conversationOf, testSplitting } from '../decoder-properties.ts';
import { decode } from '../loopback.ts';

await REDIS.load!();

/** The client's turn, with commands whose words are separated by spaces. */
const send = (...commands: string[]) =>
  `C ${encodeCommands(commands.map((one) => one.split(' '))).toString('latin1')}`;
/** The server's turn, with spaces for line breaks. */
const reply = (...replies: string[]) => `S ${replies.join(' ').replaceAll(' ', '\r\n')}\r\n`;
const decodeTurns = (...turns: string[]) => decode(REDIS, conversationOf(...turns));
const callOf = (command: string) => decodeTurns(send(command)).calls[0]!;

test.each([
  ['GET a', 'a', ''],
  ['mget a b a', 'a b', ''],
  ['SET a nx', '', 'a'],
  ['SET a 1 NX', 'a', 'a'],
  ['MSET a 1 b 2', '', 'a b'],
  ['INCR a', 'a', 'a'],
  ['WATCH a b', 'a b', ''],
  ['BLPOP a b 0', 'a b', 'a b'],
  ['XREAD BLOCK 0 STREAMS a b 0 0', 'a b', ''],
  ['XREADGROUP GROUP g c STREAMS a >', 'a', 'a'],
  ['XGROUP CREATE a g $', 'a', 'a'],
  ['XINFO STREAM a', 'a', ''],
  ['ZUNIONSTORE c 2 a b', 'a b', 'c'],
  ['ZUNION 99999999999 a', 'a', ''],
  ['SORT a BY w_*', '*', ''],
  ['SORT a STORE b', 'a b', 'a b'],
  ['SCAN 0', '*', ''],
  ['FLUSHDB', '*', '*'],
  ['EVAL return 1 a', '*', '*'],
  ['FCALL_RO f 1 a', '*', ''],
  ['PUBLISH news hello', '', 'news'],
  ['JSON.GET a', '*', ''],
  ['CL.THROTTLE a 1 1 1', '*', '*'],
  ['constructor a', '*', '*'],
])('%s reads [%s] and writes [%s]', (command, reads, writes) => {
  const call = callOf(command);
  expect([call.reads.join(' '), call.writes.join(' ')]).toEqual([reads, writes]);
  expect(call.effect).toBe(writes === '' ? 'none' : 'write');
});

test.each([
  ['SET lock:7 me NX PX 500', 500],
  ['SET lock:7 me ex 2 nx', 2_000],
  ['SET lock:7 me EX 2', undefined],
  ['SET lock:7 me NX', undefined],
])('%s has the lease %s', (command, lease) => {
  expect(callOf(command).lease).toBe(lease);
  expect(callOf(command)).toMatchObject({ pattern: 'SET lock:#', locks: lease ? ['lock:7'] : [] });
});

test('EVAL and EVALSHA of one script have one pattern, and another script has another', () => {
  const hash = createHash('sha1').update('return').digest('hex');
  expect(callOf(`EVALSHA ${hash} 1 user:2`).pattern).toBe(callOf('EVAL return 1 user:1').pattern);
  expect(callOf('EVAL return; 1 user:1').pattern).not.toBe(callOf('EVAL return 1 user:1').pattern);
});

test('a text is one short line', () => {
  expect(callOf('SET caf\xc3\xa9 a\nb\xff').text).toBe('SET café a\\x0ab\\xff');
  expect(callOf(`SET a x${'\xc3\xa9'.repeat(500)}`).text).toBe(`SET a x${'é'.repeat(49)}…`);
});

const CASES: Record<string, readonly [turns: string[], calls: string[]]> = {
  'a pipeline': [
    [
      send('GET a', 'PING', 'INCR a', 'LPUSH a 1', 'SMEMBERS b'),
      reply('$-1 +PONG :1 -WRONGTYPE *2 $1 x $0 '),
    ],
    ['GET a → nil', 'INCR a → 1', 'LPUSH a 1 → WRONGTYPE', 'SMEMBERS b → 2'],
  ],
  'inline commands': [['C PING\r\n\r\nset a "b c"\n', reply('+PONG +OK')], ['SET a "b c" → OK']],
  'a transaction': [
    [send('MULTI', 'INCR a'), reply('+OK +QUEUED'), send('EXPIRE a 60', 'EXEC'), reply('+QUEUED *2 :5 :1')],
    ['MULTI; INCR a; EXPIRE a 60; EXEC → 5; 1'],
  ],
  'an aborted transaction': [
    [send('WATCH a', 'MULTI', 'DEL b', 'EXEC'), reply('+OK +OK +QUEUED *-1')],
    ['WATCH a → OK', 'MULTI; DEL b; EXEC → aborted, because a watched key has changed'],
  ],
  'a discarded transaction': [
    [send('MULTI', 'DEL b', 'DISCARD', 'GET a'), reply('+OK +QUEUED +OK $1 x')],
    ['GET a → x'],
  ],
  'RESP3 with attributes and pushes': [
    [
      send('HELLO 3', 'HGETALL a', 'ZSCORE b c'),
      reply('%1 +proto :3', '>2 +invalidate *1 $1 a', '|1 +k +v %1 +f =5 txt:v', ',1.5'),
    ],
    ['HGETALL a → 2', 'ZSCORE b c → 1.5'],
  ],
  'subscriptions in RESP2': [
    [
      send('SUBSCRIBE a b', 'UNSUBSCRIBE', 'LRANGE l 0 -1'),
      reply('*3 +subscribe +a :1', '*3 +subscribe +b :2', '*3 +message +a +hi'),
      reply('*3 +unsubscribe +a :1', '*3 +unsubscribe +b :0', '*3 +message +x +y'),
    ],
    ['SUBSCRIBE a b → OK', 'UNSUBSCRIBE → OK', 'LRANGE l 0 -1 → 3'],
  ],
  'subscriptions in RESP3': [
    [send('SUBSCRIBE a', 'LRANGE l 0 -1'), reply('>3 +subscribe +a :1', '>3 +message +a +hi', '*1 +message')],
    ['SUBSCRIBE a → OK', 'LRANGE l 0 -1 → 1'],
  ],
  'suppressed replies': [
    [
      send('CLIENT REPLY SKIP', 'DEL a', 'CLIENT REPLY OFF', 'DEL b', 'CLIENT REPLY ON', 'DEL c'),
      reply('+OK :1'),
    ],
    ['DEL a → undefined', 'DEL b → undefined', 'DEL c → 1'],
  ],
  'a replica': [[send('REPLCONF capa eof', 'PSYNC ? -1'), 'S +OK\r\n+FULLRESYNC\r\n\n$5\r\nREDIS*1'], []],
};

test.each(Object.entries(CASES))('decodes %s', (_, [turns, expected]) => {
  const { calls, opaque } = decodeTurns(...turns);
  expect(
    calls.map(({ text, result }) => `${text} → ${result?.error ?? result?.text ?? result?.rows}`),
  ).toEqual(expected);
  expect(opaque).toEqual([]);
});

test('a transaction is reported with the last byte of EXEC, and reads the watched keys', () => {
  const turn = send('WATCH w', 'MULTI', 'SET a 1', 'GET b', 'EXEC');
  expect(decodeTurns(turn.slice(0, -1)).calls).toHaveLength(1);
  expect(decodeTurns(turn).calls[1]).toMatchObject({ reads: ['w', 'b'], writes: ['a'], effect: 'write' });
});

test('passwords are in logins, and never in calls', () => {
  const { calls, logins } = decodeTurns(
    send('AUTH secret', 'SELECT 99'),
    reply('+OK -ERR'),
    send(
      'GET a',
      'HELLO 3 AUTH ann secret2',
      'SELECT 2',
      'CONFIG SET requirepass secret',
      'ACL SETUSER ann >secret',
    ),
    send('MULTI', 'AUTH ann secret2', 'MOVE a 3', 'EXEC', 'MIGRATE host 1 a 0 5 AUTH secret'),
  );
  expect(calls).toHaveLength(3);
  expect(JSON.stringify(calls)).not.toContain('secret');
  expect(logins).toEqual([
    { database: '0', password: 'secret' },
    { database: '2', user: 'ann', password: 'secret2' },
    { database: '3', user: 'ann', password: 'secret2' },
  ]);
});

test.each([
  ["EVAL redis.call('select',3) 0", 2],
  ['SCRIPT LOAD redis.call("SELECT","3")', 1],
  ["EVAL redis.call('select',ARGV[1]) 0 3", 16],
])('the databases that a script selects are reported: %s', (command, count) => {
  const { logins } = decodeTurns(send(command));
  expect(logins).toHaveLength(count);
  expect(logins).toContainEqual({ database: '3' });
});

test.each([
  ['it is not valid RESP', 'C *1\r\n$1\r\nab\r\n'],
  ['it is not valid RESP', `S ${'*1\r\n'.repeat(200)}`],
  ['it has a message of more than 64 MiB', `C *1\r\n$99999999\r\n${'x'.repeat(2 ** 26)}`],
])('a connection is opaque if %s', (reason, turn) => {
  expect(decodeTurns(turn, send('GET a'))).toMatchObject({ opaque: [reason], calls: [] });
});

test.each([
  ['*2\r\n$', true],
  ['PING\r\n', true],
  ['*2\r', undefined],
  ['P', undefined],
  ['POST /', false],
  ['GET /', false],
])('recognizes %j: %s', (head, expected) => {
  expect(REDIS.recognizes(Buffer.from(head))).toBe(expected);
});

testSplitting(REDIS, () => Object.values(CASES).map(([turns]) => conversationOf(...turns)));
