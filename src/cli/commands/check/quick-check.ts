import { readFileSync } from 'node:fs';
import { getHeapStatistics } from 'node:v8';
import type { Budget } from '../../../../checkers/checker.ts';
import { withoutOptimizer } from '../../../core/runtime/optimizer.ts';
import { statsAt } from '../../../core/runtime/stats-at.ts';
import type { CheckNews, CheckTask } from './check-task.ts';

/** A history of at most this many bytes cannot make a checker run out of memory. */
const TINY = 1_500;

/** A history of at most this many bytes usually takes less time to check than a thread takes to start. */
const SMALL = 500_000;

/** The budget for a small history, and the heap size in bytes that is safely above it. */
const QUICK: Budget = { steps: 300_000, bytes: 2 ** 26 };
const SAFE_HEAP = 2 ** 30;

/** A search that ends within this many steps has not reached the limit of any of its rounds. */
const EXACT_STEPS = 100_000;

const GZIP = Buffer.from([0x1f, 0x8b]);

/** Checks a small history in this thread. Returns undefined if it needs a worker thread, where running out of memory is safe. */
export async function quickCheck(task: CheckTask): Promise<CheckNews[] | undefined> {
  const size = plainSize(task.path);
  if (size <= TINY) return checkHere(task);
  if (size > SMALL || task.from > 0 || getHeapStatistics().heap_size_limit < SAFE_HEAP) return undefined;
  if (task.budget.steps < QUICK.steps) return undefined;
  const messages = await withoutOptimizer(() => checkHere({ ...task, budget: QUICK }));
  return messages.every(holdsForLargerBudgets) ? messages : undefined;
}

async function checkHere(task: CheckTask): Promise<CheckNews[]> {
  const messages: CheckNews[] = [];
  const { checkHistory } = await import('./check-history.ts');
  await checkHistory(task, (news) => messages.push(news));
  return messages;
}

/** Whether the full budget would give the same message. Checkers other than `linearizable` also spend steps on explaining a violation. */
function holdsForLargerBudgets(news: CheckNews): boolean {
  if (news.news === 'failed') return news.usage;
  if (news.news !== 'judged') return news.news === 'read';
  const { valid, checker, counts } = news.verdict;
  if ((counts.steps ?? 0) > EXACT_STEPS) return false;
  return valid === true || (valid === false && checker === 'linearizable');
}

/** The size of a small, uncompressed regular file, and otherwise infinity: a small gzip file may hold any number of events. */
function plainSize(file: string): number {
  const stats = statsAt(file);
  if (!stats?.isFile() || stats.size > SMALL) return Number.POSITIVE_INFINITY;
  return readFileSync(file).subarray(0, 2).equals(GZIP) ? Number.POSITIVE_INFINITY : stats.size;
}
