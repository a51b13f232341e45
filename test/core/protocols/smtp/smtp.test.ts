// @module-tag slow
// @module-tag randomized
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { expect, test } from 'vitest';
import { SMTP } from '../../../../src/core/protocols/smtp/smtp.ts';
import { PYTHON } from '../../../suite/requirements.ts';
import { conversationOf, testSplitting } from '../decoder-properties.ts';
import { decode, recordingProxy } from '../loopback.ts';
import { runPython } from '../server-process.ts';

/** Converts turns that are separated by `|`, with `;` for line breaks. */
const session = (turns: string) =>
  conversationOf(
    ...`S 220 mail;|C ehlo app;|S 250-mail;250 PIPELINING;|${turns}`.replaceAll(';', '\r\n').split('|'),
  );
const ENVELOPE = 'C mail FROM:<x>;rcpt TO:<ann>;RCPT TO:<bob>;';

const CASES: [name: string, turns: string, calls: string[], delivered: string[][], opaque?: string][] = [
  [
    'a pipeline',
    `${ENVELOPE}data;|S 250;250;550;354;|C ..;RCPT TO:<c>;.;|S 250;`,
    ['MAIL to ann'],
    [['ann']],
  ],
  ['a rejected message', `${ENVELOPE}DATA;|S 250;250;250;354;|C hi;.;|S 451;`, ['MAIL to ann, bob'], []],
  ['an incomplete message', `${ENVELOPE}DATA;|S 250;250;250;354;|C hi;.`, [], []],
  ['a rejected DATA', `${ENVELOPE}DATA;|S 250;550;550;554;|C .;|S 500;`, [], []],
  ['chunks', `${ENVELOPE}BDAT 3;.;BDAT 0 LAST;|S 250;550;250;250;250;`, ['MAIL to ann, bob'], [['bob']]],
  ['credentials that look like a command', 'C AUTH LOGIN;|S 334;|C STARTTLS;|S 220;', [], []],
  ['a refused STARTTLS', `C STARTTLS;|S 454;|${ENVELOPE}BDAT 1 LAST;x`, ['MAIL to ann, bob'], []],
  ['an accepted STARTTLS', `C starttls;|S 220;|${ENVELOPE}BDAT 1 LAST;x`, [], [], 'it uses TLS'],
];

test.each(CASES.map((one) => ({ name: one[0], one })))(
  'decodes $name',
  ({ one: [, turns, texts, delivered, reason] }) => {
    const { calls, deliveries, opaque } = decode(SMTP, session(turns));
    expect(calls.map(({ text }) => text)).toEqual(texts);
    expect(deliveries).toEqual(delivered.map((recipients) => ({ content: { method: 'SMTP', recipients } })));
    expect(opaque[0]).toBe(reason);
  },
);

test.each([
  ['220 mail\r\n', true],
  ['220 mail', undefined],
  ['220 (vsFTPd 3.0.3)\r\n', false],
  ['2\0\0\0\n8.0', false],
])('recognizes %j: %s', (head, expected) => {
  expect(SMTP.recognizes(Buffer.from(head))).toBe(expected);
});

testSplitting(SMTP, () => CASES.map(([, turns]) => session(turns)));

const DRIVERS: Record<string, (port: number) => Promise<unknown>> = {
  nodemailer: (port) =>
    createRequire(import.meta.url)('nodemailer')
      .createTransport({ host: '127.0.0.1', port, auth: { user: 'app', pass: 'secret' } })
      .sendMail({ from: 'app@example.test', to: 'ann@example.test, bob@example.test', text: '.\nhi' }),
  smtplib: (port) =>
    runPython(`
import smtplib
with smtplib.SMTP('127.0.0.1', ${port}, 'app') as s:
  s.login('app', 'secret')
  s.sendmail('app@example.test', ['ann@example.test', 'bob@example.test'], '.\\nhi')`),
};

test.for(Object.keys(DRIVERS))('decodes a mail of %s', async (driver, { skip }) => {
  skip(driver === 'smtplib' && !PYTHON.isMet());
  const replies: Record<string, string> = {
    EHLO: '250-mail\r\n250 AUTH PLAIN',
    AUTH: '235 ok',
    DATA: '354 go',
    QUIT: '221 bye',
  };
  const server = createServer((socket) => {
    let isInMessage = false;
    socket.write('220 mail\r\n');
    createInterface(socket)
      .on('error', () => {})
      .on('line', (line) => {
        if (isInMessage && line !== '.') return;
        isInMessage = /^DATA/i.test(line);
        socket.write(
          `${line.includes('bob') ? '550 no' : (replies[line.slice(0, 4).toUpperCase()] ?? '250 ok')}\r\n`,
        );
      });
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  const proxy = await recordingProxy((server.address() as { port: number }).port);
  await DRIVERS[driver]!(proxy.port);
  proxy.close();
  server.close();
  expect(decode(SMTP, proxy.conversations[0]!)).toMatchObject({
    calls: [{ text: 'MAIL to ann@example.test', writes: ['mail'], result: { text: '250' } }],
    deliveries: [{ content: { method: 'SMTP', recipients: ['ann@example.test'] } }],
  });
});
