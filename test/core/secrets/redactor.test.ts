import { inspect } from 'node:util';
import { brotliCompressSync, deflateSync, gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { historyOf } from '../../../histories/builder.ts';
import { isSameEvent } from '../../../histories/fingerprint.ts';
import { nearestValue } from '../../../histories/nearest-value.ts';
import { Redactor } from '../../../src/core/secrets/redactor.ts';

const PASSWORD = `Zq7 "k/&ü+'x9?~>Wm4=Tb`;
const redact = <T>(data: T, secrets: Record<string, string> = { PASSWORD }) =>
  new Redactor(secrets).redact(data);
const historyWith = (...values: unknown[]) =>
  historyOf(
    values.map((value, time) => ({ time, process: time, type: 'invoke' as const, f: 'write', value })),
  );

test.each([
  PASSWORD,
  encodeURIComponent(PASSWORD),
  encodeURI(PASSWORD),
  new URL(`http://api/?${PASSWORD}`).search,
  String(new URLSearchParams({ p: PASSWORD })),
  JSON.stringify(PASSWORD),
  JSON.stringify(JSON.stringify(PASSWORD)),
  inspect(PASSWORD),
  Buffer.from(JSON.stringify(PASSWORD)).toString('latin1'),
  Buffer.from(PASSWORD).toString('hex'),
  ...['', ':', 'a:'].flatMap((user) =>
    (['base64', 'base64url'] as const).map((alphabet) => Buffer.from(user + PASSWORD).toString(alphabet)),
  ),
])('%s is redacted and can be restored', (text) => {
  const redactor = new Redactor({ PASSWORD });
  expect(redactor.redact(text)).toMatch(/^.{0,3}<secret:PASSWORD[^>]*>.{0,3}$/);
  expect(redactor.restore(redactor.redactReversibly(text))).toBe(text);
});

test.each(['…', '...', "'... 9 more characters", ''])(
  'a secret that is cut off by %j is redacted',
  (ending) => {
    const redactor = new Redactor({ PASSWORD });
    const before = 'INSERT INTO accounts (password) VALUES (';
    for (let length = 4; length < PASSWORD.length; length++) {
      const text = before + PASSWORD.slice(0, length) + ending;
      expect(redactor.redact(text)).toContain(`${before}<secret:PASSWORD`);
      expect(redactor.restore(redactor.redact(text))).toBe(text);
    }
  },
);

test('the second half of a split secret is redacted', () => {
  expect(redact(`${PASSWORD.slice(12)} follows`)).toBe('<secret:PASSWORD:12-22> follows');
});

test.each([
  ['postgres://app:p%40ss1@db/app', 'app at db sent p@ss1', 'app at db sent <secret:S.password>'],
  ['https://hooks.test/services/T0aB9xK2', 'POST /services/T0aB9xK2', 'POST /services/<secret:S.token1>'],
  ['Server=db;Password=hunter;', 'AUTH hunter', 'AUTH <secret:S.token1>'],
  ['line', 'line linearizable', '<secret:S> linearizable'],
  ['true', 'true', 'true'],
  ['4711081', { pin: 4711081 }, { pin: '<secret:S>' }],
  ['message', { node: 'message', message: 'message' }, { node: 'message', message: '<secret:S>' }],
  ['Tok3n99', { Tok3n99: 1, to: 'Tok3n99' }, { '<secret:S>': 1, to: '<secret:S>' }],
  ['Tok3n99', nearestValue(Buffer.from('Tok3n99')), nearestValue(Buffer.from('<secret:S>'))],
])('with the secret %s, %j becomes %j', (S, data, expected) => {
  expect(redact(data, { S })).toEqual(expected);
});

test.each([gzipSync, deflateSync, brotliCompressSync])(
  'a compressed body with a secret is replaced (%#)',
  (compress) => {
    const [secret, other] = [PASSWORD, 'public'].map((text) => ({
      body: compress(text.repeat(9)).toString('latin1'),
    }));
    expect(redact([secret, other])).toEqual([{ body: '<secret:PASSWORD:compressed>' }, other]);
  },
);

test.each([
  [
    { headers: [['Authorization', 'Digest a="b", c']] },
    { headers: [['Authorization', 'Digest <credential:1>']] },
  ],
  [
    { 'set-cookie': ['a=b; Path=/', 'c=d'] },
    { 'set-cookie': ['a=<credential:1>; Path=/', 'c=<credential:2>'] },
  ],
  ['\r\nCookie: a=b; c=d\r\nHost: api', '\r\nCookie: a=<credential:1>; c=<credential:2>\r\nHost: api'],
  ["{ 'x-api-key': 'k3y-abc' }", "{ 'x-api-key': '<credential:1>' }"],
  ['{"authorization":"Basic YTpi"}', '{"authorization":"Basic <credential:1>"}'],
  ['cookie: a=b authorization: Bearer c', 'cookie: a=<credential:1> authorization: Bearer <credential:2>'],
])('the credentials in %j are redacted once', (data, expected) => {
  expect([redact(data), redact(expected)]).toEqual([expected, expected]);
});

test('other data keeps its identity', () => {
  const history = historyWith(
    { authorization: 'DECLINED', cookie: 'ginger' },
    'authorization: not granted',
    Number.NaN,
  );
  expect(new Redactor({ PASSWORD }).redactHistory(history)).toBe(history);
});

test('a credential has one placeholder, also before its header', () => {
  const history = historyWith('s3ssion-1', { cookie: 'id=s3ssion-1' }, { cookie: 'id=s3ssion-2' });
  expect([...new Redactor().redactHistory(history)].map(({ value }) => value)).toEqual([
    '<credential:1>',
    { cookie: 'id=<credential:1>' },
    { cookie: 'id=<credential:2>' },
  ]);
});

test('a redacted event equals the event that an older release has stored, and no other', () => {
  const redacted = historyWith(redact([PASSWORD, 1]));
  const others = [
    [PASSWORD, 1],
    [PASSWORD, 2],
    ['<secret:OTHER>', 1],
  ];
  expect(others.map((value) => isSameEvent(historyWith(value), redacted, 0))).toEqual([true, false, false]);
});

test('every cookie of a printed Set-Cookie list is redacted', () => {
  const headers = { 'set-cookie': ['a=canary1; Path=/', 'b="canary2"', `c=${'canary3'.repeat(12)}`] };
  for (const text of [inspect(headers), JSON.stringify(headers)]) {
    expect(redact(text)).not.toContain('canary');
    expect(redact(text)).toContain('Path=/');
  }
});
