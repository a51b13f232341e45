import type { Anomaly } from '../../checker.ts';
import { type Intervals, NEVER } from '../intervals.ts';
import type { ScreeningResults } from '../screened.ts';
import type { SearchTask } from '../search/schedule.ts';
import { ChainChecker } from './check.ts';
import { encodeRegisters, INITIAL, READ, type RegisterOperations } from './encode.ts';
import { registerTask } from './search.ts';
import { type Staleness, stalenessOf } from './staleness.ts';

/** Maximum number of invalid registers whose staleness is computed. */
const MAX_STALENESS = 3;

/** Maximum number of invalid registers reported. The rest are only counted. */
const MAX_REPORTED = 100;

/**
 * Register size, in operations, from which guessing the values that failed compare-and-sets found is cheaper
 * than a search.
 */
const MIN_REPAIR_SIZE = 2_000;

/** Checks the registers whose values are written once, and returns search tasks for the others. */
export function screenRegisters(intervals: Intervals, initial: unknown): ScreeningResults {
  const { history } = intervals;
  const registers = encodeRegisters(intervals, initial);
  const { values } = registers;
  const checker = new ChainChecker(values.length, registers.largest);
  const anomalies: Anomaly[] = [];
  const tasks: SearchTask[] = [];
  /** Register number of each key that may be invalid. */
  const suspects = new Map<Anomaly['key'], number>();
  let sawValue = false;
  let unreported = 0;
  for (let n = 0; n < registers.count; n++) {
    const ops = registers.at(n);
    sawValue ||= readsAWrittenValue(ops);
    const result =
      anomalies.length < MAX_REPORTED ? checker.check(history, ops, values) : checker.decide(ops);
    if (result === 'valid') continue;
    if (result === 'ambiguous' && ops.kind.length >= MIN_REPAIR_SIZE && checker.repairs(ops)) continue;
    suspects.set(ops.key, n);
    if (result === 'ambiguous') tasks.push(registerTask(history, registers, n));
    else if (result === 'invalid') unreported++;
    else anomalies.push(result);
  }
  const staleness = (found: readonly Anomaly[]): Staleness[] =>
    found
      .slice(0, MAX_STALENESS)
      .map(({ key }) => stalenessOf(history, registers.at(suspects.get(key)!), values.length));
  return {
    anomalies,
    unreported,
    tasks,
    vacuous: sawValue ? [] : ['no read ever saw a written value'],
    details: (found) => ({ staleness: staleness(found) }),
  };
}

function readsAWrittenValue({ kind, value, ret }: RegisterOperations): boolean {
  for (let i = 0; i < kind.length; i++) {
    if (kind[i] === READ && value[i] !== INITIAL && ret[i] !== NEVER) return true;
  }
  return false;
}
