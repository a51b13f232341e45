// npm run corpus -- DIRECTORY: compares Momus's readers and checkers with a corpus of histories whose verdicts are known.
// DIRECTORY/index.jsonl lists the histories. If DIRECTORY/../cases/check exists, its regression histories are checked too.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Comparison } from './comparison.ts';
import { type Entry, readEntries, userPath } from './entries.ts';
import { linearizabilityComparisons } from './linearizability.ts';
import { readingComparisons } from './reading.ts';
import { regressionComparisons } from './regressions.ts';
import { transactionComparisons } from './transactions.ts';

const USAGE = 'usage: npm run corpus -- DIRECTORY';

const [argument, ...surplus] = process.argv.slice(2);
if (!argument || argument.startsWith('-') || surplus.length > 0) exitWithUsage(USAGE);
const directory = userPath(argument);
const entries = entriesOrExit();
const regressions = join(directory, '../cases/check');
const hasRegressions = existsSync(regressions);
if (!hasRegressions) console.log(`No regression histories were checked: ${regressions} does not exist.`);

const comparisons: readonly Comparison[] = [
  ...readingComparisons(entries),
  ...linearizabilityComparisons(entries),
  ...transactionComparisons(entries),
  ...(hasRegressions ? regressionComparisons(regressions) : []),
];
let failed = 0;
for (const [name, run] of comparisons) {
  try {
    await run();
  } catch (error) {
    failed++;
    console.log(`✗ ${name}\n${(error as Error).message.trim().replace(/^/gm, '    ')}`);
  }
}
console.log(`${comparisons.length - failed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;

function entriesOrExit(): Entry[] {
  try {
    return readEntries(directory);
  } catch (error) {
    return exitWithUsage(`${(error as Error).message}\n${USAGE}`);
  }
}

function exitWithUsage(message: string): never {
  console.error(message);
  process.exit(64);
}
