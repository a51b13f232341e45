import { isWithin } from '../../../checkers/comparison/differences.ts';
import { SERIAL_CHECKER } from '../../../checkers/serial/serial.ts';
import type { Outcome } from '../../core/spec/outcome.ts';

type Finding = Pick<Outcome, 'verdicts'>;

/** A finding that differs in more fields is hardly harmless. */
const MAX_PATHS = 3;

/** The lines that suggest how to accept a finding. There are none if that would also hide a difference of another finding. */
export function suggestionFor(finding: Finding, all: readonly Finding[]): string[] {
  const paths = pathsOf(finding, 'accept');
  const taken = all
    .filter((other) => other !== finding)
    .flatMap((other) => [...pathsOf(other, 'differing'), ...pathsOf(other, 'accept')]);
  if (
    paths.length === 0 ||
    paths.length > MAX_PATHS ||
    paths.some((path) => taken.some((other) => isWithin(other, path)))
  )
    return [];
  const entries = paths.map((path) => `${JSON.stringify(`difference:${path}`)}: "the reason"`);
  return [
    'if this difference is harmless, accept it in the options of the test:',
    `  accept: { ${entries.join(', ')} }`,
  ];
}

function pathsOf({ verdicts }: Finding, field: 'accept' | 'differing'): readonly string[] {
  return (verdicts.find(({ checker }) => checker === SERIAL_CHECKER)?.details?.[field] ??
    []) as readonly string[];
}
