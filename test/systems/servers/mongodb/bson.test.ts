// @module-tag slow
import { expect, test } from 'vitest';
import { decode, encode, Opaque, Timestamp, uuid } from '../../../../src/systems/servers/mongodb/bson.ts';

test('a document has the bytes that the BSON specification gives for it', () => {
  const bytes = Buffer.from('\x16\0\0\0\x02hello\0\x06\0\0\0world\0\0', 'latin1');
  expect(encode({ hello: 'world' })).toEqual(bytes);
  expect(decode(bytes)).toEqual({ hello: 'world' });
});

test.each([
  [1, '10610001000000'],
  [1n, '1261000100000000000000'],
  [0.5, '016100000000000000e03f'],
  [2 ** 31, '016100000000000000e041'],
  [new Timestamp((2n << 32n) + 1n), '1161000100000002000000'],
] as const)('number %# keeps its type', (a, field) => {
  expect(encode({ a }).subarray(4, -1).toString('hex')).toBe(field);
});

test('every supported value survives a round trip', () => {
  const document = {
    text: 'größer',
    nested: { list: [1, -2, [null, true], { empty: [] }] },
    long: -(2n ** 63n),
    time: new Timestamp(2n ** 64n - 1n),
    date: new Date(1_700_000_000_000),
    id: uuid('00112233-4455-4677-8899-aabbccddeeff'),
    objectId: new Opaque(0x07, Buffer.alloc(12, 7)),
    minKey: new Opaque(0xff, Buffer.alloc(0)),
    last: false,
  };
  expect(decode(encode(document))).toEqual(document);
});

test('undefined fields are omitted', () => {
  expect(encode({ a: undefined, b: { c: undefined } })).toEqual(encode({ b: {} }));
});

test('an unknown type and a truncated document are errors', () => {
  expect(() => decode(encode({ a: new Opaque(0x0b, Buffer.alloc(2)) }))).toThrow('BSON type 11');
  expect(() => decode(encode({ a: 1, b: 2 }).subarray(0, 12))).toThrow('truncated');
});
