import { printable } from '../../../histories/text/printable.ts';
import { ALL_HOSTS, type Sabotage } from '../../core/faults/sabotage/sabotage.ts';
import { counted } from '../../core/text/counts.ts';
import { cutMiddle, wrap } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import type { MutantResult } from '../../search/mutate/mutate.ts';

/** Maximum displayed length of a reason. `--json` has the full text. */
const MAX_REASON_LENGTH = 500;

type Status = MutantResult['status'];

const LABELS: Readonly<Record<Status, string>> = {
  noticed: '✓ noticed',
  survived: '✗ survived',
  inconclusive: '? inconclusive',
  'not-applicable': '- not applicable',
};

/** Describes a sabotage in words. */
export function describeSabotage({ kind, target }: Sabotage): string {
  const isAll = target === ALL_HOSTS;
  const restarts = isAll ? 'every host restarts' : `${target} restarts`;
  const descriptions: Readonly<Record<Sabotage['kind'], string>> = {
    'ignore-fsync': isAll ? 'every disk ignores fsync' : `the disk of ${target} ignores fsync`,
    'old-data': `${restarts} with older data`,
    'empty-data': `${restarts} with empty data`,
    twice: `${target} is executed twice`,
    skip: `${target} is acknowledged without being executed`,
    stale: `${target} returns its previous result without being executed`,
    observe: 'nothing is changed',
  };
  return descriptions[kind];
}

/** Formats the lines for one mutant. `command` replays its run. */
export function mutantLines(
  result: MutantResult,
  command: string | undefined,
  { paint, width }: Style,
): string {
  const { status, sabotage, reason } = result;
  const colour = {
    noticed: paint.green,
    survived: paint.red,
    inconclusive: paint.yellow,
    'not-applicable': paint.dim,
  }[status];
  const [label, description, reasonText] = [
    colour(LABELS[status]),
    printable(describeSabotage(sabotage)),
    cutMiddle(printable(reason), MAX_REASON_LENGTH),
  ];
  if (status === 'noticed' || status === 'not-applicable')
    return wrap(`${label}: ${description} ${paint.dim(`(${reasonText})`)}`, width, '  ');
  const commandLines = command === undefined ? [] : [`      ${paint.dim(printable(command))}`];
  return [
    wrap(`${label}: ${description}`, width, '  '),
    wrap(reasonText, width, '      '),
    ...commandLines,
  ].join('\n');
}

/** Formats the totals, such as `7 mutants: 4 noticed, 1 survived, 2 not applicable`. Adds a warning if no mutant was noticed. */
export function mutantTotals(results: readonly MutantResult[], { paint, width }: Style): string {
  const totals = (Object.keys(LABELS) as Status[]).flatMap((status) => {
    const { length } = results.filter((result) => result.status === status);
    return length === 0 ? [] : [`${length} ${LABELS[status].slice(2)}`];
  });
  const line =
    results.length === 0
      ? 'no mutants: the test starts no program and records no operation'
      : `${counted(results.length, 'mutant')}: ${totals.join(', ')}`;
  const isAnyNoticed = results.some(({ status }) => status === 'noticed');
  return wrap(
    isAnyNoticed ? line : `${line}; ${paint.yellow('nothing shows that this test can fail')}`,
    width,
    '  ',
  );
}
