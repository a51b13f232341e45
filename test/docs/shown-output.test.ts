import { expect, test } from 'vitest';
import { blocksIn, commandsOf, needsOf } from './page.ts';
import { exitCodeOf, firstMissing, updated, verdictsIn } from './shown-output.ts';

const PRINTED = ['raft', '', '✗ stale-read in 3 of 10 runs', '  read x 1', '  kept in  a/b', '  replay  it'];

test('shown lines must be printed whole and in order', () => {
  expect(firstMissing(['raft', '...', '  kept in  ...'], PRINTED)).toBeUndefined();
  expect(firstMissing(['  read x 1', 'raft'], PRINTED)).toBe('raft');
  expect(firstMissing(['✗ stale-read'], PRINTED)).toBe('✗ stale-read');
  expect(firstMissing(['r.ft'], PRINTED)).toBe('r.ft');
});

test('verdict lines match with other numbers, but not with another anomaly', () => {
  expect(firstMissing(verdictsIn(['etcd', '✗ stale-read in 5 of 20 runs']), PRINTED)).toBeUndefined();
  expect(firstMissing(verdictsIn(['✗ lost in 3 of 10 runs']), PRINTED)).toBeDefined();
});

test('the shown verdict implies the exit code', () => {
  expect([PRINTED, ['? unknown'], ['✓ valid'], []].map(exitCodeOf)).toEqual([1, 2, 0, 0]);
});

test('an update replaces outdated passages and keeps the elisions', () => {
  const shown = ['...', '✗ stale-read in 4 of 10 seeds', '  read x 2', '...', '  replay  it'];
  expect(updated(shown, PRINTED)).toEqual(['...', PRINTED[2], PRINTED[3], '...', PRINTED[5]]);
  expect(updated(['OUTPUT'], PRINTED)).toEqual(PRINTED);
});

test('a page yields its files, commands and requirements', () => {
  const page =
    '```js\n// a.mjs\n```\n\n<!-- needs: root, npm:pg -->\n```console\n$ one \\\n  two\nout\n$ three\n```\n';
  const [file, session] = blocksIn(page);
  expect(file?.file).toBe('a.mjs');
  expect(needsOf(session!)).toEqual(['root', 'npm:pg']);
  expect(commandsOf(session!)).toEqual([
    { line: 'one \\\n  two', shown: ['out'], start: 8 },
    { line: 'three', shown: [], start: 10 },
  ]);
});
