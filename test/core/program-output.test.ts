import { expect, test } from 'vitest';
import { NodeAssertions } from '../../checkers/any-run/node-assertions.ts';
import { DEFAULT_BUDGET } from '../../checkers/checker.ts';
import { lock } from '../../checkers/locks/lock.ts';
import { HistoryBuilder } from '../../histories/builder.ts';
import { replaceInvalidBytes, Utf8Decoder } from '../../histories/text/utf8.ts';
import { LineReader } from '../../src/core/function-test/program-messages/line-reader.ts';
import { LogMatcher } from '../../src/core/ledger/log-matcher.ts';
import { JsonLines } from '../../src/core/text/json-lines.ts';

function decode(...chunks: Uint8Array[]): string {
  const decoder = new Utf8Decoder();
  return chunks.map((chunk) => decoder.write(chunk)).join('') + decoder.end();
}

function messagesOf(...chunks: Uint8Array[]) {
  const [lines, reader] = [new JsonLines(), new LineReader('server', '1')];
  return chunks.flatMap((chunk) => lines.add(chunk)).map((line) => reader.read(line));
}

const bytewise = (bytes: Buffer) => [...bytes].map((byte) => Uint8Array.of(byte));

test('different bytes decode to different texts, however they are split', () => {
  const alphabet = [0x41, 0x82, 0xb2, 0xc3, 0xe6, 0xed, 0xf0, 0xff];
  const all = Array.from({ length: 8 ** 4 }, (_, n) =>
    Buffer.from([0, 3, 6, 9].map((shift) => alphabet[(n >> shift) & 7]!)),
  );
  const texts = all.map((bytes) => decode(bytes));
  expect(new Set(texts).size).toBe(all.length);
  expect(all.map((bytes) => decode(...bytewise(bytes)))).toEqual(texts);
  expect(texts.map(replaceInvalidBytes)).toEqual(all.map(String));
});

test('long values are compared to their last byte, also if a line comes in pieces', () => {
  const checker = new NodeAssertions();
  const matcher = new LogMatcher([{ agree: 'a', pattern: /(?<value>.+)/ }], checker);
  const start = 'x'.repeat(2e6);
  matcher.add('n1', 'out', `${start}\udcfc\n`, 0);
  for (const piece of [start, '\udcfc\r', '\n']) matcher.add('n2', 'out', piece, 0);
  expect(checker.hasViolation).toBe(false);
  matcher.add('n3', 'out', `${start}\udcf6\n`, 0);
  expect(checker.hasViolation).toBe(true);
});

test('MOMUS_OUTPUT keeps large integers and invalid bytes', () => {
  const line = Buffer.from('{"type":"invoke","f":"a","value":[{"time":9007199254740993},"\\"}ü"]}', 'latin1');
  expect(messagesOf(...bytewise(line))).toMatchObject([
    { asked: { value: [{ time: '9007199254740993' }, '"}\udcfc'] } },
  ]);
});

test('an overlong line in MOMUS_OUTPUT is reported once, and the next line is read', () => {
  const chunks = Array(40).fill(Buffer.from('}'.repeat(1e6)));
  expect(messagesOf(...chunks, Buffer.from('\n{"event":"next"}\n'))).toMatchObject([
    { value: { why: 'it is longer than the limit of 16 million characters' } },
    { value: { event: 'next' } },
  ]);
});

test('64-bit fencing tokens are ordered exactly', () => {
  const kindsOf = (tokens: unknown[]) => {
    const builder = new HistoryBuilder();
    for (const [process, token] of tokens.entries()) {
      builder.append({ type: 'invoke', process, f: 'acquire', value: null, time: process });
      builder.append({ type: 'ok', process, f: 'acquire', value: { token }, time: process });
    }
    return lock({ fencing: true })
      .check(builder.build(), { budget: DEFAULT_BUDGET })
      .anomalies.map(({ kind }) => kind);
  };
  const tokens = ['999999999999999999', 1e18, '1000000000000000001'];
  expect(kindsOf(tokens)).toEqual([]);
  expect(kindsOf(tokens.toReversed())).toEqual(['token-order', 'token-order']);
});
