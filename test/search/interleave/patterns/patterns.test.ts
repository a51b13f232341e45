// @module-tag slow
import { readdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { REDIS, TRACING } from '../../../suite/requirements.ts';
import { expectOutcome, KNOWN, nameOf, PARTS, VARIANTS } from './outcomes.ts';

test('each part of the catalogue has its test file', () => {
  expect(readdirSync(import.meta.dirname).filter((name) => name.startsWith('part-'))).toHaveLength(PARTS);
});

test('each pattern has a buggy and a correct variant', () => {
  const patternsWith = (isBuggy: boolean) =>
    new Set(VARIANTS.filter(({ expected }) => expected.length > 0 === isBuggy).map(({ pattern }) => pattern));
  expect(patternsWith(true)).toEqual(patternsWith(false));
});

test('the known exceptions are variants of the catalogue', () => {
  expect(VARIANTS.map(({ title }) => title)).toEqual(expect.arrayContaining(Object.keys(KNOWN)));
});

describe.runIf(TRACING.isMet() && REDIS.isMet())('a short search', () => {
  const titles = ['rate-limit/buggy', 'rate-limit/correct-with-write'];
  for (const variant of VARIANTS.filter(({ title }) => titles.includes(title)))
    test(nameOf(variant), () => expectOutcome(variant, '--limit', '8'));
});
