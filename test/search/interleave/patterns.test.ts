// @module-tag slow
// A sample of the catalogue. `npm run bench -- patterns` searches all of it, in an hour and a half.
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';

import { readVariants } from '../../../bench/patterns/catalogue.ts';
import { ROOT } from '../../source-files.ts';
import { POSTGRES, REDIS, TRACING } from '../../suite/requirements.ts';

const VARIANTS = readVariants();
const SAMPLE = ['rate-limit', 'idempotency-key', 'write-skew', 'trip-saga', 'module-variable'];

test('each pattern has a buggy and a correct variant', () => {
  const patternsWith = (isBuggy: boolean) =>
    new Set(VARIANTS.filter(({ expected }) => expected.length > 0 === isBuggy).map(({ pattern }) => pattern));
  expect(patternsWith(true)).toEqual(patternsWith(false));
  expect([...patternsWith(true)]).toEqual(expect.arrayContaining(SAMPLE));
});

describe.runIf([TRACING, REDIS, POSTGRES].every(({ isMet }) => isMet()))('a search', () => {
  for (const { title, expected } of VARIANTS.filter(({ pattern }) => SAMPLE.includes(pattern))) {
    const outcome = expected.length > 0 ? 'found' : 'passes';
    test(`${title}: ${outcome}`, { tags: ['nightly'] }, async () => {
      // The benchmark waits for all children of its process, so it gets a process of its own.
      const benchmark = join(ROOT, 'dist/bench/patterns/index.js');
      const { all } = await execa(process.execPath, [benchmark, title], { all: true });
      const rows = all.split('\n').map((line) => line.split('|').map((cell) => cell.trim()));
      expect(rows.find(([, first]) => first === title)?.[4], all).toBe(outcome);
    });
  }
});
