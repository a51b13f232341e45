// @module-tag slow
import { expect, test } from 'vitest';
import { historyOf } from '../../../histories/builder.ts';
import { encodeHistory } from '../../../histories/encode.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import type { TestSpec } from '../../../src/core/spec/test-spec.ts';
import { SECOND } from '../../../src/core/world/nanos.ts';
import { Branches } from '../../../src/debug/why/branches.ts';
import { trialSpecOf } from '../../../src/debug/why/trial-spec.ts';
import { violationOf } from '../../../src/debug/why/violation.ts';
import type { RunPool } from '../../../src/run/pool/run-pool.ts';
import { registry } from '../../../src/run/registry.ts';

const { spec } = resolveSpec({ system: 'etcd', world: 'virtual', seed: 1, timeLimit: 20 * SECOND }, registry);
const history = historyOf([
  { process: 0, f: 'read', type: 'invoke', value: null, time: SECOND },
  { process: 0, f: 'read', type: 'ok', value: 1, time: 2 * SECOND },
]);

function verdictsWith(kind: string) {
  const anomalies = [{ kind, message: '', ops: [1] }];
  return [{ checker: 'linearizable', valid: false, anomalies, counts: {}, vacuous: [] }];
}

const run = { outcome: { spec, verdicts: verdictsWith('stale-read') }, history };
const violation = violationOf(run.outcome.verdicts, history);

test('branches are short and fail fast, unless a short replay has missed the violation', () => {
  const short = trialSpecOf(run, violation);
  expect(short.spec).toMatchObject({ failFast: true, timeLimit: 4 * SECOND, settle: 0 });
  expect(short.cost).toBeLessThan(1);
  expect(trialSpecOf({ ...run, needsWholeRun: true }, violation)).toEqual({ spec, cost: 1 });
});

test.each([
  [['stale-read'], true],
  [['nonlinearizable', 'stale-read'], true],
  [['nonlinearizable', 'nonlinearizable'], false],
])('a branch is repeated without fail-fast if another anomaly ended it: %j', async (kinds, fails) => {
  const performed: TestSpec[] = [];
  const pool = {
    async runOne(spec: TestSpec) {
      const verdicts = verdictsWith(kinds[performed.push(spec) - 1]!);
      return { state: 'judged', outcome: { verdicts }, history: encodeHistory(history) };
    },
  };
  const branches = new Branches(trialSpecOf(run, violation), violation, pool as unknown as RunPool);
  expect(await branches.fail([SECOND])).toEqual([fails]);
  expect(performed.map(({ failFast }) => failFast)).toEqual([true, false].slice(0, kinds.length));
  expect(performed.at(-1)!.branch).toEqual(performed[0]!.branch);
});
