import stringWidth from 'string-width';
import { expect, test } from 'vitest';
import { widthOf } from '../../src/report/text-width.ts';

test.each([
  '',
  'plain text',
  '\u00a0·µ×→←✓✗─│',
  '\u001b[1;31m✗ red\u001b[39m',
  'a\tb',
  '日本',
  'e\u0301',
  '👍🏽',
])('the width of %j agrees with string-width', (text) => expect(widthOf(text)).toBe(stringWidth(text)));
