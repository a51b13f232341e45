// @module-tag slow
// @module-tag randomized
import { expect, test } from 'vitest';
import { parseNemeses } from '../../../src/core/spec/nemesis-text.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { type Nanos, SECOND } from '../../../src/core/world/nanos.ts';
import { runSpec } from '../../../src/run/perform/run-spec.ts';
import { registry } from '../../../src/run/registry.ts';
import { BUGS, type BugName } from '../../../src/systems/algorithms/raft/bugs.ts';
import { raft } from '../../../src/systems/algorithms/raft/raft.ts';
import { seeds } from '../../effort.ts';

async function run(input: {
  seed: number;
  bugs?: string[];
  workload?: string;
  nemeses?: string;
  timeLimit?: Nanos;
}) {
  const { nemeses, ...rest } = input;
  const given = nemeses === undefined ? {} : { nemeses: parseNemeses(nemeses) };
  const { outcome } = await runSpec(resolveSpec({ system: 'raft', ...rest, ...given }, registry));
  return outcome;
}

const WORKLOADS = Object.keys(raft.serves);

test('the correct algorithm passes under swarms of faults, and no pass is vacuous', async () => {
  const wrong: unknown[] = [];
  for (const seed of seeds(8)) {
    const workload = WORKLOADS[seed % WORKLOADS.length]!;
    const { valid, verdicts } = await run({ seed, workload, timeLimit: 15 * SECOND });
    const vacuous = verdicts.flatMap((verdict) => verdict.vacuous);
    if (valid !== true || vacuous.length > 0) wrong.push({ seed, workload, valid, vacuous });
  }
  expect(wrong).toEqual([]);
});

test.each(Object.keys(BUGS) as BugName[])(
  'without %s, the faults that bring it out show nothing',
  async (bug) => {
    const { workload, nemeses } = BUGS[bug];
    for (const seed of seeds(1)) {
      const { valid } = await run({ seed, workload, nemeses: nemeses.join(',') });
      expect(valid, `seed ${seed}`).toBe(true);
    }
  },
);
