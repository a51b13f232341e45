import { basename } from 'node:path';

export interface Night {
  /** These two exclude the trials of reductions. */
  readonly runs: number;
  readonly failures: number;
  /** The night is green if this is 0. */
  readonly newFindings: number;
}

export interface SecondNight extends Night {
  readonly bug: string;
  /** The evidence that the second bug struck. */
  readonly struck?: keyof typeof EVIDENCE;
}

/** The nights of one first bug. */
export interface Nights {
  readonly bug: string;
  readonly nights: readonly Night[];
  /** The entries of the known-findings file after those nights. */
  readonly entries: number;
  readonly secondNights: readonly SecondNight[];
}

export interface Column {
  readonly checkout: string;
  readonly jobs: readonly Nights[];
  /** The number of findings in each campaign on the tutorial's server. */
  readonly tutorial: readonly number[];
}

const EVIDENCE = {
  needed: 'a failing run passes without it',
  sufficient: 'a failing run also fails with it alone',
  alone: 'the same campaign fails with it alone',
};

const isRed = ({ newFindings }: Night): boolean => newFindings > 0;

export function describeNights({ bug, nights, entries, secondNights }: Nights): string {
  const counts = ({ newFindings, failures, runs }: Night) =>
    `${newFindings} new, ${failures} of ${runs} runs failed`;
  return [
    `${bug}: entries: ${entries}`,
    ...nights.map((night, i) => `night ${i + 1}: ${counts(night)}`),
    ...secondNights.map(
      (night) =>
        `+${night.bug}: ${counts(night)}; ${night.struck ? EVIDENCE[night.struck] : 'it did not strike'}`,
    ),
  ].join('\n    ');
}

/** A Markdown table with a column for each build. */
export function tableOf(columns: readonly Column[]): string {
  const measures = columns.map(measuresOf);
  return [
    ['measure', ...columns.map(({ checkout }) => basename(checkout))],
    ['---', ...columns.map(() => '---')],
    ...Object.keys(measures[0]!).map((name) => [name, ...measures.map((column) => column[name])]),
  ]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');
}

function measuresOf({ jobs, tutorial }: Column): Record<string, string> {
  const found = jobs.filter(({ nights }) => nights.some(({ failures }) => failures > 0));
  const entries = found.reduce((sum, job) => sum + job.entries, 0);
  // The night that first finds a rare bug is rightly red.
  const later = found.flatMap(({ nights }) =>
    nights.slice(nights.findIndex(({ failures }) => failures > 0) + 1),
  );
  const second = jobs.flatMap(({ secondNights }) => secondNights);
  const greenShare = (nights: readonly Night[]) =>
    share(nights.filter((night) => !isRed(night)).length, nights.length);
  const redShare = (nights: readonly Night[]) => share(nights.filter(isRed).length, nights.length);
  return {
    'entries per planted bug':
      found.length === 0 ? '-' : `${(entries / found.length).toFixed(2)} (${entries} for ${found.length})`,
    'later nights that are green': greenShare(later),
    'later nights that are green despite a failing run': greenShare(
      later.filter(({ failures }) => failures > 0),
    ),
    'nights that are red after a second bug that struck': redShare(second.filter(({ struck }) => struck)),
    'nights that are red although it did not strike': redShare(second.filter(({ struck }) => !struck)),
    "findings of the tutorial's campaign": tutorial.join(', ') || '-',
  };
}

function share(count: number, total: number): string {
  return total === 0 ? '-' : `${Math.round((100 * count) / total)} % (${count} of ${total})`;
}
