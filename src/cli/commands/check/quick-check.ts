import { readFileSync } from 'node:fs';
import { getHeapStatistics } from 'node:v8';
import type { Budget } from '../../../../checkers/checker.ts';
import { withoutOptimizer } from '../../../core/runtime/optimizer.ts';
import { statUserPath } from '../../../core/runtime/stats-at.ts';
import type { CheckMessage, CheckTask } from './check-task.ts';

/** A history of at most this many bytes cannot make a checker run out of memory. */
const TINY_BYTES = 1_500;

/** A history of at most this many bytes usually takes less time to check than a thread takes to start. */
const SMALL_BYTES = 500_000;

/** The reduced budget for a small history, and the minimum heap size in bytes at which that budget is safe. */
const QUICK_BUDGET: Budget = { steps: 300_000, bytes: 2 ** 26 };
const SAFE_HEAP = 2 ** 30;

/**
 * A search that ends within this many steps has not hit the limit of any of its rounds, so a larger budget gives the
 * same result.
 */
const EXACT_STEPS = 100_000;

const GZIP_MAGIC = Buffer.from([0x1f, 0x8b]);

/** Checks a small history in this thread. Returns undefined if it needs a worker thread, where running out of memory is safe. */
export async function quickCheck(task: CheckTask): Promise<CheckMessage[] | undefined> {
  const size = plainSize(task.path);
  if (size <= TINY_BYTES) return checkInThisThread(task);
  if (size > SMALL_BYTES || task.from > 0 || getHeapStatistics().heap_size_limit < SAFE_HEAP)
    return undefined;
  if (task.budget.steps < QUICK_BUDGET.steps) return undefined;
  const messages = await withoutOptimizer(() => checkInThisThread({ ...task, budget: QUICK_BUDGET }));
  return messages.every(holdsForLargerBudgets) ? messages : undefined;
}

async function checkInThisThread(task: CheckTask): Promise<CheckMessage[]> {
  const messages: CheckMessage[] = [];
  const { checkHistory } = await import('./check-history.ts');
  await checkHistory(task, (message) => messages.push(message));
  return messages;
}

/**
 * Whether the full budget would give the same message. That is uncertain for violations found by checkers other than
 * `linearizable`, because those checkers also spend steps on the explanation.
 */
function holdsForLargerBudgets(message: CheckMessage): boolean {
  if (message.news === 'failed') return message.usage;
  if (message.news !== 'judged') return message.news === 'read';
  const { valid, checker, counts } = message.verdict;
  if ((counts.steps ?? 0) > EXACT_STEPS) return false;
  return valid === true || (valid === false && checker === 'linearizable');
}

/**
 * Returns the size of a small, uncompressed regular file, and otherwise infinity. A small gzip file may hold any number
 * of events.
 */
function plainSize(file: string): number {
  const stats = statUserPath(file);
  if (!stats?.isFile() || stats.size > SMALL_BYTES) return Number.POSITIVE_INFINITY;
  return readFileSync(file).subarray(0, 2).equals(GZIP_MAGIC) ? Number.POSITIVE_INFINITY : stats.size;
}
