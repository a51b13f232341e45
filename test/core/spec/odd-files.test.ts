// @module-tag slow
import { mkdirSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readSpecFile } from '../../../src/core/spec/file/read-spec.ts';
import { temporaryFolder } from '../../histories/temporary.ts';

const temporary = temporaryFolder();

const laughs = Array.from({ length: 12 }, (_, i) => {
  const inner = i === 0 ? 'x' : `*a${i - 1}`;
  return `a${i}: &a${i} [${Array(9).fill(inner).join(', ')}]`;
});

/** What stands in the file, and what is said of it: its place, what is wrong, what to do. */
const ODD: readonly (readonly [name: string, text: string | Buffer, said: string | RegExp])[] = [
  [
    'an alias bomb',
    laughs.join('\n'),
    /^:6:10: aliases expand to more than 100000 values here; write the values out/,
  ],
  ['an alias of nothing', 'bugs: *x', ':1:7: undefined anchor &x'],
  ['an alias within itself', 'bugs: &a [*a]', ':1:11: *a refers to itself'],
  [
    'binary data',
    'bugs: [!!binary aGk=]',
    ':1:17: the type "!!binary" is not supported; write a plain value',
  ],
  ['a set', 'bugs: !!set {a, b}', ':1:13: the type "!!set" is not supported; write a plain value'],
  ['a time stamp', 'seed: !!timestamp 2001-01-01', /^:1:19: the type "!!timestamp" is not supported/],
  ['a merge key', '<<: {nodes: 3}', ':1:1: merge keys (<<) are not supported; write the settings out'],
  ['a setting that stands there twice', 'seed: 1\nseed: 2', /^:2:1: "seed" is a duplicate key/],
  ['a name that is a list', '? [a]\n: 1', ':1:3: the name of a setting must be a plain string'],
  ['a number that would be rounded', 'seed: 12345678901234567890', /^:1:7: .* put it in quotes$/],
  ['brackets in brackets', `bugs: ${'['.repeat(100_000)}`, ':1: nested more than 500 levels deep'],
  [
    'dashes after dashes',
    `seed: 1\nbugs:\n  ${'- '.repeat(100_000)}`,
    ':3: nested more than 500 levels deep',
  ],
  ['a tab', 'model:\n\ttiming: synchronous', ':2:1: tabs are not allowed; indent with spaces'],
  [
    'two documents',
    'seed: 1\n---\nseed: 2',
    ':2:1: a second YAML document begins here; a file may contain only one',
  ],
  ['a legacy code page', Buffer.from('seed: 1\nsystem: caf\u00e9', 'latin1'), /^: is not UTF-8; save/],
  ['UTF-16', Buffer.from('seed: 1\n', 'utf16le'), /^: is not UTF-8; save/],
  ['CR line endings', '# ours\rseed: 1\r', /^: has lines that end in CR alone/],
  ['a text', 'hello', ':1:1: expected settings (name: value), not a string'],
  ['a parameter that every object has', 'systemParameters: {__proto__: 1}', /unknown parameter "__proto__"$/],
  ['a setting that every object has', '__proto__: {nodes: 3}', ':1:1: unknown setting "__proto__"'],
  [
    'a name that a terminal obeys',
    '"x\\n::error::\\e[2J": 1',
    ':1:1: unknown setting "x\\n::error::\\u001b[2J"',
  ],
  ['no number', 'rate: .nan', /^:1:7: rate: expected operations per second, from 0.000001 to 1000000$/],
  ['too many nodes', 'nodes: 1e9', ':1:8: nodes: expected a whole number of nodes from 1 to 1000'],
  ['a time without end', 'timeLimit: 99999999999999999999s', /^:1:12: .* is too long; the maximum is 2501h$/],
  ['a long list', `nemeses: [${'kill, '.repeat(50_000)}]`, ':1:10: nemeses: expected at most 100 nemeses'],
];

test.each(ODD)('a spec file with %s is refused in one line', (name, text, said) => {
  const file = temporary(`${name.replaceAll(' ', '-')}.yaml`);
  writeFileSync(file, text);
  let message = '';
  try {
    readSpecFile(file);
  } catch (error) {
    expect((error as Error).name).toBe('UsageError');
    message = (error as Error).message;
  }
  expect(message.startsWith(file)).toBe(true);
  if (typeof said === 'string') expect(message.slice(file.length)).toBe(said);
  else expect(message.slice(file.length)).toMatch(said);
  expect(message).not.toContain('\n');
});

test('a file that is far too large is refused before all of it is read', () => {
  expect(() => readSpecFile('/dev/zero')).toThrow(
    '/dev/zero: is larger than 16 MB, too large for a spec file',
  );
});

test('a folder is no spec file', () => {
  const folder = temporary('folder.yaml');
  mkdirSync(folder);
  expect(() => readSpecFile(folder)).toThrow(`${folder}: is a directory; name a spec file (YAML)`);
});

const SPEC = 'system: abd\nseed: "é"\nnodes: 3\n';

test.each([
  ['Windows line ends', Buffer.from(SPEC.replaceAll('\n', '\r\n'))],
  ['a byte order mark', Buffer.from(`\uFEFF${SPEC}`)],
  ['anchors that save typing', Buffer.from('system: abd\nseed: &s "é"\nnodes: 3\nbugs: [*s, *s]\n')],
])('a spec file with %s means the same', (name, bytes) => {
  const file = temporary(`${name.replaceAll(' ', '-')}.yaml`);
  writeFileSync(file, bytes);
  expect(readSpecFile(file).data).toMatchObject({ system: 'abd', seed: 'é', nodes: 3 });
});

test('many mistakes are not all told', () => {
  const file = temporary('mistakes.yaml');
  writeFileSync(file, Array.from({ length: 5_000 }, (_, i) => `s${i}: 1`).join('\n'));
  expect(() => readSpecFile(file)).toThrow(/^(?:.*: unknown setting "s\d+".*\n){20}and 4980 more$/);
});
