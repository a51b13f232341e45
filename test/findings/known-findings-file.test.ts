import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { readKnownFindings, withKnownFindings } from '../../src/findings/entry.ts';
import { temporaryFolder } from '../histories/temporary.ts';

const temporary = temporaryFolder();

describe('a known-findings file', () => {
  const fileWith = (text: string | Buffer) => {
    const file = temporary(`known-${expect.getState().currentTestName!.length}.yaml`);
    writeFileSync(file, text);
    return file;
  };

  test('keeps comments and reasons when it is updated', () => {
    const file = fileWith('# ours\nfindings:\n  - id: 01234567 # old\n    reason: see the tracker\n');
    const added = { id: '1234e567', finding: 'a: "b" # c', reason: 'new' };
    writeFileSync(
      file,
      withKnownFindings(file, [{ id: '01234567', reason: 'new', needs: 'crash' }, added]).text,
    );
    expect(readFileSync(file, 'utf8')).toMatch(/^# ours\n[\s\S]*# old/);
    expect(readKnownFindings(file)).toEqual([
      { id: '01234567', reason: 'see the tracker', needs: 'crash' },
      added,
    ]);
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

  test('keeps a reason that looks like a list of IDs, and gains the traits that were seen', () => {
    const file = fileWith(
      'findings:\n  - id: abcdef01\n    finding: G1c in db\n    reason: |\n      commits:\n      - deadbeef\n',
    );
    writeFileSync(
      file,
      withKnownFindings(file, [{ id: 'abcdef01', reason: 'new', kinds: ['G2-item'] }]).text,
    );
    expect(readKnownFindings(file)).toMatchObject([
      { reason: 'commits:\n- deadbeef\n', kinds: ['G1c', 'G2-item'] },
    ]);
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
