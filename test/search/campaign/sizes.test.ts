// @module-tag slow
import { expect, test } from 'vitest';
import { readGeneralCampaign } from '../../../src/cli/flags/general-campaign.ts';
import type { Guidance } from '../../../src/core/spec/campaign/campaign.ts';
import { endless } from '../../../src/core/spec/campaign/seed-plan.ts';
import type { ProcessDeployment } from '../../../src/core/world/process-deployment.ts';
import { registry } from '../../../src/run/registry.ts';
import { describeGaps, planOf, sizeGaps } from '../../../src/search/campaign/general/gaps.ts';
import { generalCampaign } from '../../../src/search/campaign/general/general-campaign.ts';
import { SCENARIOS } from '../../../src/search/campaign/general/scenarios.ts';
import { compatibleServer } from '../../../src/systems/servers/compatible/compatible-server.ts';
import { UNGUIDED } from './fake-executor.ts';

const SERVER = [{ name: 'server', command: ['true'] }] as const;

/** The sizes of the first runs of replication scenarios. */
function sizesOf(deployment: Partial<ProcessDeployment>, runs = 60, guidance?: Guidance): number[] {
  const mine = compatibleServer({
    name: 'mine',
    protocol: 'redis',
    deploy: () => ({ processes: (_node: unknown, _nodes: unknown) => SERVER, ...deployment }),
  });
  const options = { system: 'mine', parameters: {}, workloads: ['set'], seeds: endless(1) };
  const { draw, scenarios, scenarioOf } = generalCampaign({ ...registry, systems: { mine } }, options)
    .tests[0]!;
  return Array.from({ length: 2 * runs }, (_, seed) => seed)
    .filter((seed) => scenarios!.get(scenarioOf!(seed))!.group === 'replication')
    .slice(0, runs)
    .map((seed) => draw!(seed, guidance).spec.nodes);
}

test('half of the clusters are the smallest, a sixth have seven nodes, and some have an even size', () => {
  const sizes = sizesOf({ nodes: { default: 3, min: 3, max: 9 } }, 240);
  const shareOf = (...some: number[]) => sizes.filter((size) => some.includes(size)).length / sizes.length;
  expect(shareOf(3, 4, 5, 6, 7)).toBe(1);
  expect(Math.abs(shareOf(3) - 1 / 2)).toBeLessThan(0.12);
  expect(Math.abs(shareOf(7) - 1 / 6)).toBeLessThan(0.09);
  expect(shareOf(4, 6)).toBeGreaterThan(0.03);
});

test('the first runs of a campaign with a budget have the smallest cluster, and later runs do not', () => {
  const deployment = { nodes: { default: 3, min: 3, max: 7 } };
  const shareOfLarge = (guidance: Guidance) =>
    sizesOf(deployment, 60, guidance).filter((size) => size > 3).length / 60;
  const scenarioRuns = new Map(SCENARIOS.map(({ name }) => [name, 4]));
  expect(shareOfLarge(UNGUIDED)).toBeLessThan(0.05);
  expect(shareOfLarge({ ...UNGUIDED, scenarioRuns })).toBeGreaterThan(0.3);
});

test('maxDrawn limits the sizes', () => {
  expect(new Set(sizesOf({ nodes: { default: 3, min: 3, max: 7, maxDrawn: 4 } }))).toEqual(new Set([3, 4]));
});

test('a size that the module rejects is not drawn', () => {
  const sizes = sizesOf({
    nodes: { default: 3, min: 3, max: 7 },
    processes(_, nodes) {
      if (nodes.length % 2 === 0) throw new Error('the size must be odd');
      return SERVER;
    },
  });
  expect(new Set(sizes)).toEqual(new Set([3, 5, 7]));
});

const campaignOn = (nodes: string | undefined, system = 'etcd') =>
  readGeneralCampaign(system, { nodes, workload: ['set'], store: 'missing' } as never);

test.each([
  ['9', [9]],
  ['1', [1]],
  ['4,1', [1, 4]],
])('with --nodes %s, every run has such a size', async (text, sizes) => {
  const { draw } = (await campaignOn(text)).tests[0]!;
  expect(new Set(Array.from({ length: 90 }, (_, seed) => draw!(seed).spec.nodes))).toEqual(new Set(sizes));
});

test('a chosen size without a run is reported as untested', async () => {
  const gaps = sizeGaps(planOf(await campaignOn('2,4')), { 4: 14 });
  expect(gaps.map(({ name }) => name)).toEqual(['untested:nodes/2']);
  expect(describeGaps(gaps)).toEqual(['2 nodes']);
});

test('campaigns with other sizes resume separately', async () => {
  const campaigns = await Promise.all([undefined, '7', '3,5', '5,3'].map((text) => campaignOn(text)));
  const names = campaigns.map(({ name }) => name);
  expect(names.map((name) => names.indexOf(name))).toEqual([0, 1, 2, 2]);
});

test('--nodes leaves out the variants that do not support the size', async () => {
  const { tests } = await campaignOn('5', 'mongodb');
  expect(tests.map(({ draw }) => draw!(1).spec.nodes)).toEqual([5]);
});

test.each([
  ['12', '--nodes: etcd runs on 1 to 9 nodes, not on 12'],
  ['3,12', '--nodes: etcd runs on 1 to 9 nodes, not on 12'],
  ['3,x', '--nodes: "x" is not a positive integer'],
])('--nodes %s is rejected', async (text, message) => {
  await expect(campaignOn(text)).rejects.toThrow(message);
});
