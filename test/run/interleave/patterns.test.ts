// @module-tag slow
// Runs `npm run bench -- patterns` in its own process, because the benchmark waits for all children of its process.
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { canRun, readVariants, type Variant } from '../../../bench/patterns/catalogue.ts';
import type { Outcome } from '../../../bench/patterns/judge.ts';
import { ROOT } from '../../source-files.ts';
import { MARIADB, POSTGRES, REDIS, TRACING } from '../../suite/requirements.ts';

/** The variants that are judged wrongly, or that need an accept. All other variants must be found or pass. */
const KNOWN: Readonly<Record<string, Outcome>> = {
  'outbox/correct-attempts': 'passes with accept',
  'account-erasure/correct': 'false alarm',
  'partial-refund/correct': 'passes with accept',
  'search-reindex/buggy': 'missed',
  'search-reindex/correct': 'accept hides the bug',
  'waitlist-promotion/correct': 'passes with accept',
  'lazy-customer/correct': 'passes with accept',
};

const VARIANTS = readVariants();

function outcomeOf(variant: Variant): Outcome {
  if (!canRun(variant)) return 'not run';
  return KNOWN[variant.title] ?? (variant.expected.length > 0 ? 'found' : 'passes');
}

const nameOf = (variant: Variant) => `${variant.title}: ${outcomeOf(variant)}`;

async function expectOutcome(variant: Variant, ...flags: string[]): Promise<void> {
  const { title } = variant;
  const benchmark = join(ROOT, 'dist/bench/patterns/index.js');
  const { all } = await execa(process.execPath, [benchmark, title, ...flags], { all: true });
  const rows = all.split('\n').map((line) => line.split('|').map((cell) => cell.trim()));
  const [, , , , actual] = rows.find(([, first]) => first === title) ?? [];
  expect(actual, all).toBe(outcomeOf(variant));
}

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

describe.runIf([TRACING, REDIS, POSTGRES, MARIADB].every((one) => one.isMet()))('the whole catalogue', () => {
  for (const variant of VARIANTS) test(nameOf(variant), { tags: ['nightly'] }, () => expectOutcome(variant));
});
