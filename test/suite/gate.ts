// Selects the slow test files that `npm run gate` adds for the changed files. Nothing of Momus is imported: the vitest configuration loads this file before the build.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { secondsOf } from './durations.ts';
import { Relevance } from './relevance.ts';
import { isInMode, type TestFile } from './tags.ts';

const ROOT = join(import.meta.dirname, '../..');

/** The files that differ from a commit, including staged, unstaged and untracked files. */
function changedFiles(since: string): string[] {
  const git = (...args: string[]) => execFileSync('git', args, { cwd: ROOT, encoding: 'utf8' }).split('\0');
  const changed = git('diff', '-z', '--name-only', '--no-renames', '--merge-base', since);
  return [...changed, ...git('ls-files', '-z', '--others', '--exclude-standard')].filter(Boolean);
}

/** The total duration of the gate's files, in seconds as CI measures them. */
const TOTAL_BUDGET = 530;

/** The added files get at least this many seconds, however long the others take. */
const MIN_BUDGET = 90;

/** The slow files that the gate runs, and the related ones that exceed its budget. Both lists start with the most relevant. */
export interface Selection {
  readonly added: readonly TestFile[];
  readonly omitted: readonly TestFile[];
}

/** Selects the slow files for the uncommitted changes, and for the commits since `MOMUS_GATE_SINCE`. */
export function selectForGate(all: readonly TestFile[]): Selection {
  const relevance = new Relevance(all.filter((file) => !isInMode('gate', file)));
  const ranked = relevance.rank(changedFiles(process.env.MOMUS_GATE_SINCE ?? 'HEAD'));
  const fixed = all.filter((file) => isInMode('gate', file)).reduce((sum, file) => sum + secondsOf(file), 0);
  return withinBudget(ranked, Math.max(MIN_BUDGET, TOTAL_BUDGET - fixed));
}

/** Takes files in order of relevance, and skips those that exceed the rest of the budget. The first file always runs. */
export function withinBudget(
  ranked: readonly TestFile[],
  budget: number,
  durationOf: (file: TestFile) => number = secondsOf,
): Selection {
  const added: TestFile[] = [];
  let left = budget;
  for (const file of ranked) {
    // A serial file leaves the second core idle.
    const cost = durationOf(file) * (file.tags.has('serial') ? 2 : 1);
    if (cost > left && added.length > 0) continue;
    added.push(file);
    left -= cost;
  }
  return { added, omitted: ranked.filter((file) => !added.includes(file)) };
}

/** The number of omitted files that are listed. */
const MAX_LISTED = 15;

/** Says how many files the gate added, and gives the command that runs the most relevant of the others. */
export function describeSelection({ added, omitted }: Selection): string {
  const summary = `Slow files related to the change: ${added.length} selected, ${omitted.length} left out for lack of time`;
  if (omitted.length === 0) return summary;
  const paths = omitted.slice(0, MAX_LISTED).map(({ path }) => path);
  return `${summary}. To run ${omitted.length > MAX_LISTED ? `the next ${MAX_LISTED}` : 'them'}:\n  npx vitest run ${paths.join(' ')}`;
}
