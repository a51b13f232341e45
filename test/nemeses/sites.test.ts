import { expect, test } from 'vitest';
import { SiteChooser } from '../../nemeses/shared/site-chooser.ts';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import { randomOf } from '../../src/core/world/random.ts';
import { newSite, type Site } from '../../src/core/world/sites.ts';
import { runSpec } from '../../src/run/perform/run-spec.ts';
import { registry } from '../../src/run/registry.ts';

const nemeses = [{ name: 'sites', parameters: {} }];
const SEQUENCE = Array.from({ length: 12 }, (_, i) =>
  newSite(`step ${i}`, i, { isFile: true, isTraced: true }),
);

/** The sites at which trials strike when a sequence starts over after each. */
function struck(tried: Record<string, string>, trials: number) {
  const chooser = new SiteChooser(tried, () => ['process/kill'], randomOf(1));
  const names: string[] = [];
  for (let now = 0; names.length < trials; now++) {
    chooser.arm({ round: 0, frequentFrom: 0 });
    const site = SEQUENCE.find(
      (one) => chooser.visit(one, 'n1', now, { searched: true, urgent: false }) !== undefined,
    );
    if (site !== undefined) names.push(site.id);
  }
  return names;
}

test('the first sites of a sequence do not starve the last', () => {
  expect(new Set(struck({}, 80)).size).toBe(SEQUENCE.length);
});

test('a site that earlier runs have not tried comes first', () => {
  const tried = Object.fromEntries(SEQUENCE.map(({ id }, i) => [id, i < 8 ? '9' : '0']));
  const untried = struck(tried, 6).filter((id) => tried[id] === '0');
  expect(untried.length).toBeGreaterThanOrEqual(4);
});

test('a site that few runs reach needs no search, until it has had its share of trials', () => {
  const [common, rare, tried, unknown] = SEQUENCE as [Site, Site, Site, Site];
  const table = { [common.id]: '000000', [rare.id]: '000000r', [tried.id]: '999999r' };
  const isStruck = (earlier: Record<string, string>) => (site: Site) =>
    new SiteChooser(earlier, () => ['process/kill'], randomOf(1)).visit(site, 'n1', 0, {
      searched: false,
      urgent: true,
    })?.isUrgent;
  expect([common, rare, tried, unknown].map(isStruck(table))).toEqual([undefined, true, undefined, true]);
  expect(isStruck({})(unknown)).toBeUndefined();
});

test('urgent trials overlap the others, and a correct system passes them', async () => {
  const run = (triedSites: Record<string, string>) =>
    runSpec(resolveSpec({ system: 'raft', nemeses, seed: 1, triedSites }, registry));
  const { outcome } = await run({ other: '000000' });
  expect(outcome.valid).toBe(true);
  expect(outcome.counts.faults).toBeGreaterThan((await run({})).outcome.counts.faults!);
});

test('simulated nodes have sites, and a correct system passes', async () => {
  const run = () => runSpec(resolveSpec({ system: 'raft', nemeses, seed: 1 }, registry));
  const [first, second] = [await run(), await run()];
  expect(first.outcome.valid).toBe(true);
  expect(first.outcome.counts.faults).toBeGreaterThan(4);
  expect(second.outcome.fingerprint).toBe(first.outcome.fingerprint);
});

test('a scripted fault that misses its site is a blind spot', async () => {
  const kill = { at: 1e9, kind: 'process/kill', node: 'n1', site: 'fsync gone [abc]' } as const;
  const input = { system: 'raft', seed: 1, timeLimit: 3e9, script: { faults: [kill] } };
  const { outcome } = await runSpec(resolveSpec(input, registry));
  expect(JSON.stringify(outcome.verdicts)).toContain('a fault missed its site, fsync gone [abc]');
});

test('sites need virtual time', () => {
  expect(() => resolveSpec({ system: 'etcd', world: 'linux', nemeses, seed: 1 }, registry)).toThrow(
    'only in virtual time',
  );
});
