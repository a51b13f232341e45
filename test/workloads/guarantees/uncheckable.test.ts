import { expect, test } from 'vitest';
import { HistoryBuilder } from '../../../histories/builder.ts';
import { withCheckedGuarantees } from '../../../src/run/judging/checked-guarantees.ts';

test.each([
  ['serializable', ['set'], true],
  ['serializable', ['set', 'append'], false],
  ['mutual-exclusion', ['set', 'compare'], true],
  ['mutual-exclusion', ['set', 'lock'], false],
  ['linearizable', ['compare'], false],
  ['consensus', ['echo', 'consensus'], false],
  ['consensus', ['echo', 'my-workload'], false],
])('%s in a module that serves %j can never be checked: %s', (guarantee, served, expected) => {
  const system = {
    guarantees: { safety: [guarantee], liveness: [] },
    serves: Object.fromEntries(served.map((name) => [name, []])),
  };
  const resolved = {
    spec: { system: './store.mjs' },
    system,
    workload: { name: served[0] },
    workloadOptions: { guarantees: [guarantee] },
    liveness: [],
  };
  const verdicts = [{ checker: 'evidence', valid: true, anomalies: [], counts: {}, vacuous: [] }] as const;
  const [verdict] = withCheckedGuarantees(resolved as never, new HistoryBuilder().build(), [], verdicts);
  expect(verdict!.vacuous.some((text) => text.includes('serves no workload'))).toBe(expected);
});
