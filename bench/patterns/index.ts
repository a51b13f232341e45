// `npm run bench -- patterns [FILTER ...] [--limit N]`: searches each variant of the catalogue whose PATTERN/VARIANT contains a
// filter, or whose set is a filter, with `--interleave`. Prints a row per variant, and then the score of each set.
import { parseArgs } from 'node:util';
import { printHeader, printMachine, printRow } from '../interleave/table.ts';
import { readVariants, type Variant } from './catalogue.ts';
import { DEFAULT_LIMIT, type Judged, judge } from './judge.ts';
import { printScore } from './score.ts';

function exitWithUsage(problem: string): never {
  console.error(`${problem}\nusage: npm run bench -- patterns [FILTER ...] [--limit N]`);
  process.exit(64);
}

function readArguments() {
  try {
    const { values, positionals } = parseArgs({
      options: { limit: { type: 'string' } },
      allowPositionals: true,
    });
    return { filters: positionals, limit: Number(values.limit ?? DEFAULT_LIMIT) };
  } catch (error) {
    return exitWithUsage((error as Error).message);
  }
}

const matches = ({ title, set }: Variant, filter: string) => title.includes(filter) || set === filter;

const { filters, limit } = readArguments();
if (!Number.isInteger(limit) || limit < 1) exitWithUsage('--limit must be a positive integer');
const variants = readVariants();
for (const filter of filters)
  if (!variants.some((variant) => matches(variant, filter))) exitWithUsage(`no variant matches "${filter}"`);

printMachine();
printHeader(['variant', 'set', 'expected', 'outcome', 'detail', 'CPU time']);
const results: Judged[] = [];
for (const variant of variants) {
  if (filters.length > 0 && !filters.some((filter) => matches(variant, filter))) continue;
  const result = await judge(variant, limit);
  results.push(result);
  printRow([
    variant.title,
    variant.set,
    variant.expected.join(' or ') || 'pass',
    result.outcome,
    result.detail,
    `${result.seconds.toFixed(0)} s`,
  ]);
}
printScore(results);
