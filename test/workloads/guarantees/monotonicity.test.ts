// @module-tag slow
// @module-tag randomized

import { expect, test } from 'vitest';
import type { Guarantee } from '../../../src/index.ts';
import { guaranteesFor, impliedBy } from '../../../workloads/guarantees/checkers-for.ts';
import { GUARANTEE_TABLE } from '../../../workloads/guarantees/table.ts';
import { historyWith } from '../../checkers/story.ts';
import { seeds } from '../../effort.ts';
import {
  describeOperations,
  randomOperations,
  type TableWorkload,
  type TimedOp,
  validityUnder,
} from './random-histories.ts';

/** Sends the last operation to another node, like a final read. */
function withLastMoved(ops: readonly TimedOp[]): TimedOp[] {
  return ops.with(-1, { ...ops.at(-1)!, node: 'n9' });
}

function hasFinalRead(ops: readonly TimedOp[]): boolean {
  return ops.some(
    ({ f, outcome, from }) =>
      f === 'read' && outcome === 'ok' && ops.every((op) => op.f === 'read' || op.to <= from),
  );
}

test.each(Object.keys(GUARANTEE_TABLE) as TableWorkload[])(
  '%s never passes a claim if it fails a weaker claim',
  (workload) => {
    const applies: readonly Guarantee[] = GUARANTEE_TABLE[workload].applies;
    const { cells } = GUARANTEE_TABLE[workload];
    const results = new Set<unknown>();
    const problems = new Map<string, string>();
    for (const seed of seeds(60)) {
      const drawn = randomOperations(workload, seed, 8);
      const ops = seed % 3 === 0 ? withLastMoved(drawn) : drawn;
      const history = historyWith(...ops);
      const alone = new Map(applies.map((name) => [name, validityUnder(workload, [name], history)]));
      const compare = (claims: readonly Guarantee[], valid: unknown) => {
        results.add(valid);
        // A guarantee without a cell gets the workload's default checkers, which are no claim.
        for (const weaker of guaranteesFor(workload, claims).flatMap((name) => [...impliedBy(name)]))
          if (valid !== false && weaker in cells && alone.get(weaker) === false)
            problems.set(
              `${claims} is ${valid}, but ${weaker} fails`,
              `seed ${seed}\n${describeOperations(ops)}`,
            );
      };
      for (const [name, valid] of alone) compare([name], valid);
      // Without a final read, eventual consistency cannot call an element lost. It reports a blind spot.
      if (workload === 'set' && !hasFinalRead(ops)) continue;
      const pair = [applies[seed % applies.length]!, 'eventual' in cells ? 'eventual' : applies[0]!] as const;
      compare(pair, validityUnder(workload, pair, history));
    }
    expect([...problems].flat().join('\n')).toBe('');
    expect(results).toEqual(new Set([true, false]));
  },
);
