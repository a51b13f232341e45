import { expect, test } from 'vitest';
import { apiCoverageOf } from '../../../src/cli/reports/campaign-details.ts';
import { seedRange } from '../../../src/core/spec/campaign/seed-plan.ts';
import { registry } from '../../../src/run/registry.ts';
import { generalCampaign } from '../../../src/search/campaign/general/general-campaign.ts';
import { Tally } from '../../../src/search/campaign/tally.ts';

const { tests } = generalCampaign(registry, { system: 'etcd', parameters: {}, seeds: seedRange(1, 1) });
const compare = tests.find(({ resolved }) => resolved.spec.workload === 'compare')!;

test('compare gets at least a quarter of the work', () => {
  const total = tests.reduce((sum, { weight }) => sum + weight!, 0);
  expect(compare.weight! / total).toBeGreaterThanOrEqual(1 / 4);
});

test('some runs of compare have one client, and others have several', () => {
  const isAlone = Array.from({ length: 12 }, (_, i) => compare.draw!(i + 1).spec.concurrency === 1);
  expect(new Set(isAlone)).toEqual(new Set([true, false]));
});

test('a command counts as used if it has succeeded in any run', () => {
  const tally = new Tally(new Map([['testId', compare.resolved.spec]]));
  const run = { testId: 'testId', valid: true, operations: 0, faults: 0, events: 0, nanos: 0 } as const;
  expect(apiCoverageOf(tally, 'etcd')).toBeUndefined();
  tally.add({ ...run, seed: 1, commands: { Put: true, Range: false, Txn: false } });
  tally.add({ ...run, seed: 2, commands: { Put: false, Range: true, Txn: false } });
  expect(apiCoverageOf(tally, 'etcd')).toEqual({ commands: 3, succeeded: 2, neverSucceeded: ['Txn'] });
});
