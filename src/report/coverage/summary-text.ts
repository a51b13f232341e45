import type { UnmeasuredProgram } from '../../core/code-coverage/report.ts';
import { counted, grouped } from '../../core/text/counts.ts';
import { inQuotes } from '../../core/text/in-quotes.ts';
import { cut, table, wrap } from '../layout.ts';
import type { Style } from '../style.ts';
import type { CoverageSummary, PartTotals, ShownRegion } from './summary.ts';

const REGIONS_IN_SUMMARY = 4;
const MAX_NAMES = 3;
const MAX_NAME_WIDTH = 56;

const REASONS: Readonly<Record<UnmeasuredProgram['reason'], (names: string) => string>> = {
  interpreter: (names) => `Momus measures compiled programs, not ${names}`,
  'no symbols': (names) => `no symbols in ${names} (build with -g, or install the debug files)`,
  unreadable: (names) => `the debug information of ${names} cannot be read`,
  'too large': (names) => `the debug information of ${names} exceeds 2 GB (build with -g1)`,
  'reads its code': (names) => `${names} did not start with breakpoints, as after a checksum of its own code`,
};

/** Formats the few lines for a terminal. */
export function formatSummary(summary: CoverageSummary, { width }: Style): string {
  const [headline, ...notes] = sentencesOf(summary);
  const rows = summary.regions
    .slice(0, REGIONS_IN_SUMMARY)
    .map((region) => [
      sizeOf(region),
      ...[region.name, shortPlaceOf(region)].map((text) => cut(text, MAX_NAME_WIDTH)),
    ]);
  return [
    wrap(headline!, width),
    ...(rows.length > 0 ? ['  largest regions that never ran:', table(rows, '    ')] : []),
    ...notes.map((note) => wrap(note, width, '  ')),
  ].join('\n');
}

/** Says how much code has run, or why that is unknown. Further sentences name the code that is missing from those figures. */
export function sentencesOf({ totals, unmeasured, unmatched, earlierCampaigns }: CoverageSummary): string[] {
  const reasons = [...Map.groupBy(unmeasured, ({ reason }) => reason)]
    .map(([reason, programs]) => REASONS[reason](listed(programs.map(({ name }) => name))))
    .join('; ');
  const selection = unmatched?.length
    ? [`the module's coverage setting matches no code with ${unmatched.map(inQuotes).join(', ')}`]
    : [];
  if (totals.length === 0) {
    const [reason, ...rest] = [reasons, ...selection].filter(Boolean);
    const otherwise = 'no server in Go, C, C++ or Rust ran, or the module excludes all its code';
    return [`no code coverage: ${reason ?? otherwise}`, ...rest];
  }
  const scope = earlierCampaigns ? `, with ${counted(earlierCampaigns, 'earlier campaign')}` : '';
  return [
    `code coverage${scope}: ${totals.map(shareOf).join(', ')}`,
    ...(reasons === '' ? [] : [`not measured: ${reasons}`]),
    ...selection,
  ];
}

export function sizeOf({ lines, functions }: ShownRegion): string {
  return lines > 0 ? counted(lines, 'line') : counted(functions, 'function');
}

export function placeOf({ file, line }: Pick<ShownRegion, 'file' | 'line'>): string {
  return line > 0 ? `${file}:${line}` : file;
}

/** A place with only the last directory of its path. */
export function shortPlaceOf({ file, line }: ShownRegion): string {
  return placeOf({ file: file.split('/').slice(-2).join('/'), line });
}

function shareOf({ part, unit, programs, ...totals }: PartTotals): string {
  const [run, all] =
    unit === 'lines' ? [totals.linesRun, totals.lines] : [totals.functionsRun, totals.functions];
  const where = { server: listed(programs), libraries: 'libraries', previous: 'the previous release' }[part];
  // Rounding down keeps 100% for complete coverage.
  const percent = Math.floor((100 * run) / Math.max(1, all));
  return `${percent}% of ${counted(all, unit.slice(0, -1))} in ${where}`;
}

function listed(names: readonly string[]): string {
  const shown = names.slice(0, MAX_NAMES).map((name) => cut(name, MAX_NAME_WIDTH));
  if (names.length > MAX_NAMES) shown.push(`${grouped(names.length - MAX_NAMES)} more`);
  return new Intl.ListFormat('en-GB').format(shown);
}
