import { chmodSync, lstatSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { readKnownFindings, updateKnownFile } from '../../src/cli/flags/known-file.ts';
import type { Entry } from '../../src/findings/entry.ts';
import { lockFile } from '../../src/store/file-lock.ts';
import { temporaryFolder } from '../histories/temporary.ts';

const temporary = temporaryFolder();

const update = (file: string, ...entries: Entry[]) =>
  updateKnownFile(
    file,
    entries.map((entry) => ({ id: entry.id, apply: (existing) => ({ ...existing, ...entry }) })),
    '--known',
  );

describe('a known-findings file', () => {
  const fileWith = (text: string | Buffer) => {
    const file = temporary(`known-${expect.getState().currentTestName!.length}.yaml`);
    writeFileSync(file, text);
    return file;
  };

  test.each([
    '# one\nfindings:\n  - id: 01234567 # two\n    reason: old # three\n    frames:\n      - a # four\n',
    '# one\nfindings: # two\n#  - id: three\n# four\n',
    '# one\nfindings: [] # two\n# three\n\n# four\n',
  ])('keeps the comments of %j', async (text) => {
    const file = fileWith(text);
    const entries = [
      { id: '01234567', reason: 'commits:\n- deadbeef\n', frames: ['a', 'b'] },
      { id: '1234e567', finding: 'a: "b" # c', reason: 'new' },
    ];
    await update(file, ...entries);
    expect(readFileSync(file, 'utf8').match(/#.*\b(one|two|three|four)/g)).toHaveLength(4);
    expect(readFileSync(file, 'utf8').split('\n')).toEqual(expect.arrayContaining(text.match(/^#.*/gm)!));
    expect(readKnownFindings(file)).toEqual(entries);
  });

  test('keeps its link, its permissions and the entries of concurrent commands', async () => {
    const [file, link] = [fileWith('findings: []'), temporary('link.yaml')];
    chmodSync(file, 0o660);
    symlinkSync(file, link);
    const lock = lockFile(`${file}.lock`, '')!;
    const waiting = update(link, { id: '22222222', reason: 'second' });
    writeFileSync(file, 'findings: [{ id: 11111111, reason: first }]');
    lock.release();
    await waiting;
    expect(readKnownFindings(file).map(({ reason }) => reason)).toEqual(['first', 'second']);
    expect([lstatSync(link).isSymbolicLink(), statSync(file).mode & 0o777]).toEqual([true, 0o660]);
  });

  test('may have a BOM, CRLF line ends and unquoted IDs that look like numbers', () => {
    const file = fileWith(
      '\ufefffindings:\r\n- id: 1234e567\r\n  link: https://example.com/1\r\n  also: [00000012, abcdef01]\r\n',
    );
    expect(readKnownFindings(file)).toEqual([
      { id: '1234e567', link: 'https://example.com/1', also: ['00000012', 'abcdef01'] },
    ]);
  });

  test.each([
    ['flow style', 'findings:\n  - { id: 12345678, reason: x }\n'],
    ['an empty field', 'findings:\n  - id: 12345678\n    reason: x\n    link:\n'],
    ['many blank lines', `findings:${'\n'.repeat(100_000)}  - { id: 12345678, reason: x }`],
  ])('may have %s', (_, text) => {
    expect(readKnownFindings(fileWith(text))).toEqual([{ id: '12345678', reason: 'x' }]);
  });

  test.each([
    ['findings:\n  - id: abcdef01\n', ':2:5: findings.0: give it a reason or a link'],
    ['findings:\n  - { id: lost, reason: x }\n', 'eight hexadecimal digits'],
    [
      'findings:\n  - { id: abcdef01, reason: x }\n  - { id: abcdef01, reason: y }\n',
      'abcdef01 is listed twice',
    ],
  ])('%j is rejected', (text, message) => {
    expect(() => readKnownFindings(fileWith(text))).toThrow(message);
  });
});
