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

/** How often each fault has hit each role in a general campaign. */
export interface FaultTable {
  readonly roles: readonly string[];
  readonly faults: readonly {
    readonly name: string;
    /** For each role. Undefined for a combination that the plan does not have. */
    readonly counts: readonly (number | undefined)[];
    readonly total: number | undefined;
  }[];
}

export function faultTableOf({ coverage, plan }: Tally): FaultTable | undefined {
  if (plan === undefined) return undefined;
  const [struck = {}] = coverage.struck.values();
  const planned = plan.faults.map(faultNamed);
  const declared = [...new Set(planned.flatMap(({ role }) => role ?? []))];
  const roles = declared.length > 0 ? declared : [undefined];
  const countOf = (fault: string, role: string | undefined): number | undefined => {
    const isPlanned = planned.some((one) => one.type.hits?.includes(fault) && (one.role ?? role) === role);
    return struck[hitCounter(fault, role)] ?? (isPlanned ? 0 : undefined);
  };
  return {
    roles: roles.map((role) => sanitizeName(role ?? 'all nodes')),
    faults: FAULTS.map((name) => ({
      name,
      counts: roles.map((role) => countOf(name, role)),
      total: struck[hitCounter(name)],
    })).filter(({ counts, total }) => [...counts, total].some((count) => count !== undefined)),
  };
}

/** The faults that do not fit the width follow as totals. */
export function formatFaultTable({ roles, faults }: FaultTable, { paint, width }: Style): string {
  const columns: Column[] = [['', 'faults', ...roles]];
  const totals: string[] = [];
  for (const { name, counts, total } of faults) {
    const cells = counts.map((count) =>
      count === undefined ? '-' : count === 0 ? paint.yellow('0') : grouped(count),
    );
    const column = [...['', ...name.split(' ')].slice(-2), ...cells];
    const fits = [...columns, column].reduce((sum, one) => sum + 2 + widthOfColumn(one), -2) <= width;
    if (fits && cells.some((cell) => cell !== '-')) columns.push(column);
    else if (total !== undefined) totals.push(`${name} ${grouped(total)}`);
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
