import { expect, test } from 'vitest';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import type { TestSpec } from '../../../src/core/spec/test-spec.ts';
import { registry } from '../../../src/run/registry.ts';
import type { WholeRun } from '../../../src/search/campaign/chunk.ts';
import { causesOf } from '../../../src/search/findings/causes.ts';
import { reduce } from '../../../src/search/findings/reduce.ts';
import { historyOf } from '../../../src/search/shrink/trial-runs.ts';

const RAFT = resolveSpec({ system: 'raft', seed: 1 }, registry);
const FAULTS = [
  { at: 1, kind: 'network/cut', grudge: { n1: ['n2'] } },
  { at: 2, kind: 'process/pause', node: 'n1' },
  { at: 3, kind: 'disk/slow', node: 'n1', fsync: 1 },
];

/** A run in which the faults of this spec precede a stale read. */
function failingRun(spec: TestSpec): WholeRun {
  const history = spec
    .script!.faults.flatMap(({ at, kind, ...value }) =>
      ['invoke', 'info'].map(
        (type) => `${JSON.stringify({ time: at, process: 'nemesis', type, f: kind, value })}\n`,
      ),
    )
    .join('');
  const verdicts = [
    { checker: 'any', valid: false, anomalies: [{ kind: 'stale-read', message: '', ops: [] }] },
  ];
  return { outcome: { spec, verdicts, beyond: [] }, history } as unknown as WholeRun;
}

function reduced(fails: (kinds: string[], seed: TestSpec['seed']) => boolean) {
  const whole = failingRun({ ...RAFT.spec, script: { faults: FAULTS } } as TestSpec);
  const [cause] = causesOf(RAFT, whole.outcome, historyOf(whole));
  const perform = async (spec: TestSpec) =>
    fails(
      spec.script!.faults.map(({ kind }) => kind),
      spec.seed,
    )
      ? failingRun(spec)
      : undefined;
  return reduce({ test: RAFT, cause: cause!, whole }, { perform, onOtherCauses() {} });
}

test('a reduction tries each kind of fault alone', async () => {
  const result = await reduced((kinds) => kinds.length === 3 || kinds.join() === 'network/cut');
  expect(result!.cause.faults).toEqual(['partition']);
});

test('a reduction is inconclusive if only one seed shows the symptom', async () => {
  expect((await reduced((kinds, seed) => kinds.length === 3 && seed === 1))!.isInconclusive).toBe(true);
  expect((await reduced((kinds) => kinds.length === 3))!.isInconclusive).toBeUndefined();
});
