import { expect, test } from 'vitest';
import { readablePart } from '../../../src/core/text/readable-part.ts';

const partOf = (bytes: string) => readablePart(Buffer.from(bytes, 'latin1'));

test('text is readable, also after a binary header', () => {
  expect(partOf('SET x 1\r\n')).toBe('SET x 1\r\n');
  expect(partOf('Q\0\0\0\x1eUPDATE t SET value = 1234\0')).toBe('UPDATE t SET value = 1234');
});

test('binary data is not readable, even if it contains words', () => {
  expect(partOf('\x1a\0\0\0x\x9ck`\x99\xaa\xc7\0\x01\xb5')).toBeNull();
  expect(partOf('\x80\x02}q\0(X\x04\0\0\0typeq\x01X\x0e\0\0\0append_entriesq\x02')).toBeNull();
});
