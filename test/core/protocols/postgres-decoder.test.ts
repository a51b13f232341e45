import { beforeAll, expect, test } from 'vitest';
import { message, PROTOCOL_3, SSL_REQUEST } from '../../../src/core/protocols/postgres/messages.ts';
import { POSTGRES } from '../../../src/core/protocols/postgres/postgres.ts';
import { decode } from './loopback.ts';

beforeAll(POSTGRES.load!);

const STARTUP = message('', PROTOCOL_3, 'user\0app\0\0');
const [SYNC, READY, INSERTED] = [message('S'), message('Z', 'I'), message('C', 'INSERT 0 1\0')];
const FAILED = message('E', 'SERROR\0C23505\0Mduplicate\0\0');
const INSERT = Buffer.concat([
  message('P', '\0insert into t values (1)\0\0\0'),
  message('B', Buffer.alloc(8)),
  message('E', '\0', 0),
]);

function decoded(client: readonly Buffer[], server: readonly Buffer[]) {
  return decode(POSTGRES, [
    ['client', STARTUP],
    ['server', Buffer.concat([message('R', 0), READY])],
    ['client', Buffer.concat(client)],
    ['server', Buffer.concat(server)],
  ]);
}

test.each([
  [
    'an error skips the rest of a pipeline',
    [INSERT, INSERT, SYNC, INSERT, SYNC],
    [FAILED, READY, INSERTED, READY],
    [{ error: '23505 duplicate' }, { error: 'skipped after an earlier error' }, { rows: 1 }],
  ],
  [
    'a statement fails if its implicit commit fails',
    [INSERT, SYNC],
    [INSERTED, FAILED, READY],
    [{ error: '23505 duplicate' }],
  ],
])('%s', (_, client, server, results) =>
  expect(decoded(client, server).calls.map(({ result }) => result)).toEqual(results),
);

test('a message beyond the limit is opaque', () => {
  expect(decoded([Buffer.from('Q\x7f\0\0\0')], []).opaque).toEqual(['it has a message of more than 64 MiB']);
});

test.each([
  ['N', { opaque: [], logins: [{ database: 'app', user: 'app', password: 'secret' }] }],
  ['S', { opaque: ['it uses TLS'], logins: [] }],
])('the response %s to SSLRequest', (response, expected) => {
  const found = decode(POSTGRES, [
    ['client', message('', SSL_REQUEST)],
    ['server', Buffer.from(response)],
    ['client', STARTUP],
    ['server', message('R', 3)],
    ['client', message('p', 'secret\0')],
    ['server', message('R', 0)],
  ]);
  expect(found).toMatchObject(expected);
});
