import { grouped } from '../../core/text/counts.ts';
import { sanitizeName, widthOf, wrap } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import { hitCounter } from '../../run/perform/fault-hits.ts';
import { cardNamed } from '../../search/campaign/general/deck.ts';
import { FAMILIES } from '../../search/campaign/general/families.ts';
import type { Tally } from '../../search/campaign/tally.ts';

/** The names of the faults, the most dangerous first. */
const FAULTS = [...new Set(FAMILIES.flatMap(({ faults = [] }) => faults))];

/** The column of a table: two lines of heading, and a line for each role. */
type Column = readonly string[];

/**
 * Formats how often each fault has hit each role in a general campaign. A dash is a combination that the plan does not
 * have. The faults that do not fit the width follow as totals.
 */
export function faultTable({ coverage, plan }: Tally, { paint, width }: Style): string {
  const [struck = {}] = coverage.struck.values();
  const cards = plan?.cards.map(cardNamed) ?? [];
  const declared = [...new Set(cards.flatMap(({ role }) => role ?? []))];
  const roles = declared.length > 0 ? declared : [undefined];
  const cellOf = (fault: string, role: string | undefined): string => {
    const count = struck[hitCounter(fault, role)];
    const isPlanned = cards.some(
      (card) => card.family.faults?.includes(fault) && (card.role ?? role) === role,
    );
    return count !== undefined ? grouped(count) : isPlanned ? paint.yellow('0') : '-';
  };
  const columns: Column[] = [['', 'faults', ...roles.map((role) => sanitizeName(role ?? 'all nodes'))]];
  const totals: string[] = [];
  for (const fault of FAULTS) {
    const cells = roles.map((role) => cellOf(fault, role));
    const total = struck[hitCounter(fault)];
    const column = [...['', ...fault.split(' ')].slice(-2), ...cells];
    const fits = [...columns, column].reduce((sum, one) => sum + 2 + widthOfColumn(one), -2) <= width;
    if (fits && cells.some((cell) => cell !== '-')) columns.push(column);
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
