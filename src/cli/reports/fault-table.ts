import { grouped } from '../../core/text/counts.ts';
import { sanitizeName, widthOf, wrap } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import { hitCounter } from '../../run/perform/fault-hits.ts';
import { ALL_FAULTS, faultNamed } from '../../search/campaign/general/planned-faults.ts';
import type { Tally } from '../../search/campaign/tally.ts';

/** The names of the faults, the most dangerous first. */
const FAULTS = [...new Set(ALL_FAULTS.flatMap(({ hits = [] }) => hits))];

/** The column of a table: two lines of heading, and a line for each role. */
type Column = readonly string[];

/**
 * Formats how often each fault has hit each role in a general campaign. A dash is a combination that the plan does not
 * have. The faults that do not fit the width follow as totals.
 */
export function faultTable({ coverage, plan }: Tally, { paint, width }: Style): string {
  const [struck = {}] = coverage.struck.values();
  const planned = plan?.faults.map(faultNamed) ?? [];
  const declared = [...new Set(planned.flatMap(({ role }) => role ?? []))];
  const roles = declared.length > 0 ? declared : [undefined];
  const countOf = (fault: string, role: string | undefined): string => {
    const count = struck[hitCounter(fault, role)];
    const isPlanned = planned.some((one) => one.type.hits?.includes(fault) && (one.role ?? role) === role);
    return count !== undefined ? grouped(count) : isPlanned ? paint.yellow('0') : '-';
  };
  const columns: Column[] = [['', 'faults', ...roles.map((role) => sanitizeName(role ?? 'all nodes'))]];
  const totals: string[] = [];
  for (const fault of FAULTS) {
    const counts = roles.map((role) => countOf(fault, role));
    const total = struck[hitCounter(fault)];
    const column = [...['', ...fault.split(' ')].slice(-2), ...counts];
    const fits = [...columns, column].reduce((sum, one) => sum + 2 + widthOfColumn(one), -2) <= width;
    if (fits && counts.some((count) => count !== '-')) columns.push(column);
    else if (total !== undefined) totals.push(`${fault} ${grouped(total)}`);
  }
  const lines = columns[0]!.map((_, row) =>
    columns
      .map((column, i) => {
        const padding = ' '.repeat(widthOfColumn(column) - widthOf(column[row]!));
        return i === 0 ? column[row] + padding : padding + column[row];
      })
      .join('  ')
      .trimEnd(),
  );
  return [
    ...lines.map((line, row) => (row < 2 && line !== '' ? paint.dim(line) : line)),
    totals.length > 0 ? wrap(`other faults: ${totals.join(', ')}`, width) : '',
  ]
    .filter((line) => line !== '')
    .join('\n');
}

function widthOfColumn(column: Column): number {
  return Math.max(...column.map(widthOf));
}
