import { Chalk } from 'chalk';
import { expect, test } from 'vitest';
import { printable } from '../../histories/text/printable.ts';
import { escapeForOutput, escapeKeepingColours } from '../../src/report/escape.ts';
import { table } from '../../src/report/layout.ts';

const EVIL = 'a\u001b]0;x\u0007\u001b[2J\r\u009b31m\u007f\u202eb\u2028\u2066\uFEFF\ud800';

test('what a terminal would obey is written as in JSON', () => {
  expect(escapeForOutput(EVIL)).toBe(
    'a\\u001b]0;x\\u0007\\u001b[2J\\r\\u009b31m\\u007f\\u202eb\\u2028\\u2066\\ufeff\\ud800',
  );
  expect(printable('a\n\tb')).toBe('a\\n\\tb');
  expect(printable('é 日本 😀 👩‍👧')).toBe('é 日本 😀 👩‍👧');
});

test("lines stay, and where there are colours Momus's own", () => {
  const paint = new Chalk({ level: 1 });
  const text = `${paint.red.bold('✗ lost')}\n${paint.dim('run')}`;
  expect(escapeKeepingColours(text)).toBe(text);
  expect(escapeKeepingColours('\u001b[8mhidden\u001b[38;5;1m')).toBe('\\u001b[8mhidden\\u001b[38;5;1m');
});

test.each([
  ['::error::x', '\\u003a:error::x'],
  ['a\n  ::set-env name=x::y', 'a\n  \\u003a:set-env name=x::y'],
  ['a ##[error]x', 'a #\\u0023[error]x'],
  ['##vso[task.setvariable]x', '#\\u0023vso[task.setvariable]x'],
  ['n1::x ### [a]', 'n1::x ### [a]'],
])('no CI system takes %j for a command', (text, shown) => {
  expect(escapeForOutput(text)).toBe(shown);
});

test('a colour before a command hides it from nobody', () => {
  expect(escapeKeepingColours('\u001b[2m::warning::x\u001b[22m')).toBe(
    '\u001b[2m\\u003a:warning::x\u001b[22m',
  );
});

test('where nothing is painted, every colour is somebody else’s', () => {
  expect(escapeForOutput('\u001b[31mred\u001b[39m')).toBe('\\u001b[31mred\\u001b[39m');
});

test('JSON says the same afterwards', () => {
  const data = { [EVIL]: ['::error::x', '##[error]x', '\n::y'] };
  for (const indent of [0, 2]) {
    const shown = escapeForOutput(JSON.stringify(data, null, indent));
    expect(JSON.parse(shown)).toEqual(data);
    expect(shown).not.toMatch(/\u009b|\u202e|##\[/);
  }
});

test('a row of a table is one line, whatever its cells hold', () => {
  expect(
    table([
      ['a\nb', 'c'],
      ['d', 'e'],
    ]),
  ).toBe('a\\nb  c\nd     e');
});
