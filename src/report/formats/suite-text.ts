import { counted } from '../../core/text/counts.ts';
import { padded, sanitizeName } from '../layout.ts';
import type { Style } from '../style.ts';
import { type CaseState, countOf, type Suite, type SuiteCase } from './suite-case.ts';

const MARKS: Readonly<Record<CaseState, string>> = {
  passed: '✓',
  failed: '✗',
  unknown: '?',
  crashed: '✗',
  refused: '✗',
  stopped: '-',
  known: '!',
};

/** Formats a case as one line. `column` is the width of the file column, which aligns the lines of a suite. */
export function caseLine({ file, state, found }: SuiteCase, column: number, { paint }: Style): string {
  const colour = state === 'passed' ? paint.green : state === 'unknown' ? paint.yellow : paint.red;
  const what = state === 'passed' ? paint.dim(sanitizeName(found)) : sanitizeName(found);
  return `${colour(MARKS[state])} ${padded(file, column)}  ${what}`;
}

/** Formats the totals of a suite: `12 specs: 1 failed, 1 unknown, 10 passed`. */
export function suiteTotals(suite: Suite, { paint }: Style): string {
  const part = (state: CaseState, colour: (text: string) => string): string[] => {
    const n = countOf(suite, state);
    return n === 0 ? [] : [colour(`${MARKS[state]} ${n} ${state}`)];
  };
  const parts = [
    ...part('failed', paint.red.bold),
    ...part('crashed', paint.red.bold),
    ...part('refused', paint.red.bold),
    ...part('unknown', paint.yellow),
    ...part('stopped', paint.yellow),
    ...part('passed', paint.green),
  ];
  return `${counted(suite.cases.length, 'spec')}: ${parts.join(', ')}`;
}
