import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { table } from '../../src/report/layout.ts';
import { ROOT } from '../as-user.ts';

import { HALVES } from './mutants.ts';

/** An interrupted benchmark resumes from this file. */
const FILE = join(ROOT, '.momus/regress-benchmark.json');

/** One command of the benchmark. `step` is `save`, `fix` or the name of an edit, and `seconds` is its CPU time. */
export type Result = Readonly<Record<'mutant' | 'step' | 'result' | 'runs' | 'seconds' | 'detail', string>>;

export function readResults(): Result[] {
  return existsSync(FILE) ? JSON.parse(readFileSync(FILE, 'utf8')) : [];
}

export function storeResults(results: readonly Result[]): void {
  mkdirSync(dirname(FILE), { recursive: true });
  writeFileSync(FILE, JSON.stringify(results));
}

export function summarize(results: readonly Result[]): string {
  const columns = Object.entries(HALVES).map(([half, mutants]) => {
    const own = results.filter(({ mutant }) => mutants.includes(mutant));
    const edited = own.filter(({ step }) => step !== 'save' && step !== 'fix');
    const fixed = own.filter(({ step }) => step === 'fix');
    const share = (rows: readonly Result[], pattern: RegExp): string =>
      `${rows.filter(({ result }) => pattern.test(result)).length} of ${rows.length}`;
    const times = edited.filter(({ result }) => result === 'red').map(({ seconds }) => Number(seconds));
    return [
      half,
      `${own.filter(({ result }) => result === 'saved').length} of ${mutants.length}`,
      share(edited, /^green$/),
      share(edited, /^red$/),
      `${edited.filter(({ result, runs }) => result === 'red' && Number(runs) > 1).length}`,
      share(fixed, /^green/),
      share(fixed, /^green$/),
      times.length === 0 ? '' : `${times.sort((a, b) => a - b)[times.length >> 1]} s`,
    ];
  });
  const measures = [
    '',
    'mutants saved',
    'green without a blind spot, with the bug present',
    'red, with the bug present',
    'red only after more than the saved run',
    'green after the real fix',
    'green with 99% confidence',
    'median CPU time until red',
  ];
  return table(measures.map((measure, i) => [measure, ...columns.map((column) => column[i]!)]));
}
