// @module-tag slow
import { expect, test } from 'vitest';
import { SiteChooser } from '../../nemeses/shared/site-chooser.ts';
import { TrialStreak } from '../../nemeses/shared/trial-streak.ts';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import { randomOf } from '../../src/core/world/random.ts';
import { groupKeysOf, newSite, parseSite, type Site } from '../../src/core/world/sites.ts';
import { runSpec } from '../../src/run/perform/run-spec.ts';
import { registry } from '../../src/run/registry.ts';

const nemeses = [{ name: 'sites', parameters: {} }];
const siteOf = (description: string, hash: number) => {
  const { call, target, callers } = parseSite(description);
  return newSite({ call, target, callers }, hash, { isFile: true, isTraced: true });
};
const SEQUENCE = Array.from({ length: 12 }, (_, i) => siteOf(`step ${'abcdefghijkl'[i]}`, i));
const KILL = { kinds: ['process/kill'], threshold: 0, rareOnly: false, isStarting: false } as const;

/** The table of earlier runs in which each of these sites has this many kills. */
const tableOf = (sites: readonly Site[], digits: string) =>
  Object.fromEntries(sites.flatMap((site) => [site.id, ...groupKeysOf(site)].map((key) => [key, digits])));

/** The sites at which trials strike when a program starts over after each, until it reaches its end. */
function struck(sequence: readonly Site[], tried: Record<string, string>) {
  const chooser = new SiteChooser(tried, randomOf(1));
  const sites: Site[] = [];
  for (;;) {
    const site = sequence.find((one) => chooser.visit(one, 'n1', 0, KILL) !== undefined);
    if (site === undefined) return sites;
    sites.push(site);
  }
}

test('one restart per site covers a sequence', () => {
  expect(struck(SEQUENCE, tableOf(SEQUENCE, '0'))).toEqual(SEQUENCE);
});

test('only the sites that earlier runs have not tried are tried at once', () => {
  const tried = { ...tableOf(SEQUENCE.slice(0, 8), '1'), ...tableOf(SEQUENCE.slice(8), '0') };
  expect(struck(SEQUENCE, tried)).toEqual(SEQUENCE.slice(8));
});

test('many callers of one function do not use up the trials', () => {
  const commits = Array.from({ length: 40 }, (_, i) => siteOf(`fsync dir${i}/db in commit < caller${i}`, i));
  const install = siteOf('rename snap/db in install', 40);
  const sites = struck([...commits, install], {});
  expect(sites).toContain(install);
  expect(sites.length).toBeLessThan(8);
});

test('a rare site is tried although a similar site was, and even during another trial', () => {
  const [site] = SEQUENCE as [Site];
  const isChosen = (mark: string, change: object) => {
    const chooser = new SiteChooser({ ...tableOf(SEQUENCE, '1'), [site.id]: `0${mark}` }, randomOf(1));
    return chooser.visit(site, 'n1', 0, { ...KILL, ...change }) !== undefined;
  };
  expect([isChosen('', {}), isChosen('r', {})]).toEqual([false, true]);
  expect(isChosen('', { threshold: 2 })).toBe(true);
  const during = { threshold: 2, rareOnly: true };
  expect([isChosen('', during), isChosen('r', during)]).toEqual([false, true]);
});

test('each source line comes before its other call stacks, and dependencies come last', () => {
  const at = (description: string, hash: number, line: string, isDependency = false) => ({
    ...siteOf(description, hash),
    origin: { line, isDependency },
  });
  const dependency = at('write db in bolt.commit', 1, 'bolt', true);
  const [first, secondStack] = [at('write log in save', 2, 'save'), at('write log in save', 3, 'save')];
  const otherLine = at('write snap in trim', 4, 'trim');
  const chooser = new SiteChooser({}, randomOf(1));
  const order = new Set<Site>();
  for (let threshold = 0; threshold < 10; threshold++)
    for (const site of [dependency, first, secondStack, otherLine])
      if (!order.has(site) && chooser.visit(site, 'n1', 0, { ...KILL, threshold, isStarting: true }))
        order.add(site);
  expect([...order]).toEqual([first, otherLine, secondStack, dependency]);
});

test('a node that is starting gets only one trial at the similar sites of one function', () => {
  const probes = ['a', 'b', 'c'].flatMap((directory, i) =>
    ['openat', 'write', 'unlinkat'].map((call, j) =>
      siteOf(`${call} ${directory}/.touch in probe`, 3 * i + j),
    ),
  );
  const chooser = new SiteChooser({}, randomOf(1));
  const trials = probes.filter((site) => chooser.visit(site, 'n1', 0, { ...KILL, isStarting: true }));
  expect(trials).toEqual([probes[0]]);
});

test('power losses prefer the sites of syncs, and kills the sites of writes', () => {
  const calls = [siteOf('write log', 1), siteOf('fsync log', 2)];
  const chosen = (kind: string, threshold = 0) => {
    const chooser = new SiteChooser({}, randomOf(1));
    return calls.filter((site) =>
      chooser.visit(site, 'n1', 0, { ...KILL, kinds: [kind], threshold } as never),
    );
  };
  expect([chosen('disk/lose-unsynced'), chosen('process/kill')]).toEqual([[calls[1]], [calls[0]]]);
  expect(chosen('disk/lose-unsynced', 8)).toEqual(calls);
});

test('trials pause while the system makes no progress, and resume when it does', () => {
  let changes = 0;
  const streak = new TrialStreak({ acknowledged: () => changes, period: 1, longest: 100 });
  expect(streak.permits(0, 0)).toBe('none');
  changes = 5;
  const permitted = [10, 20, 30, 40, 60].map((now) => {
    const sites = streak.permits(now, 0);
    streak.noteTrial(now);
    return sites;
  });
  expect(permitted).toEqual(['all', 'all', 'all', 'rare', 'none']);
  expect([streak.permits(150, 90), streak.permits(160, 100)]).toEqual(['none', 'all']);
  changes = 25;
  expect(streak.permits(161, 0)).toBe('all');
});

test('some crashes strike several nodes at the same site, and a correct system passes', async () => {
  const kills = [{ name: 'sites', parameters: { kinds: ['kill'] } }];
  const down = new Map<string, string | undefined>();
  let sharedCrashes = 0;
  const { outcome } = await runSpec(resolveSpec({ system: 'raft', nemeses: kills, seed: 1 }, registry), {
    onEvent({ process, type, f, value }) {
      if (process !== 'nemesis' || type !== 'invoke' || value === null) return;
      const { node, site } = value as { node: string; site?: string };
      if (f === 'process/start') down.delete(node);
      if (f !== 'process/kill') return;
      if (site !== undefined && [...down.values()].includes(site)) sharedCrashes++;
      down.set(node, site);
    },
  });
  expect(outcome.valid).toBe(true);
  expect(sharedCrashes).toBeGreaterThan(0);
});

test('a run with trials at the sites of simulated nodes passes with its golden fingerprint', async () => {
  const input = { system: 'raft', nemeses, seed: 1, timeLimit: 8e9 };
  const { outcome } = await runSpec(resolveSpec(input, registry));
  expect(outcome).toMatchObject({ valid: true, fingerprint: '98cf38b232e5c714' });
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
