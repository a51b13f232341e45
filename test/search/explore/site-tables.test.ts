import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { nameHash } from '../../../src/core/coverage/feature-hash.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { describeAction, filePattern, groupKeysOf, parseSite } from '../../../src/core/world/sites.ts';
import { registry } from '../../../src/run/registry.ts';
import { SiteTables } from '../../../src/search/explore/site-tables.ts';
import { temporaryFolder } from '../../histories/temporary.ts';

const temporary = temporaryFolder();
const specWith = (name: string) =>
  resolveSpec({ system: 'raft', nemeses: [{ name, parameters: {} }], seed: 1 }, registry).spec;
const spec = specWith('sites');
const visitsOf = (trialsByName: Record<string, number[]>) =>
  Object.entries(trialsByName).map(([name, trials]) => ({ site: parseSite(name), trials }));
const VISITS = visitsOf({
  'fsync log [a]': [0, 2, 0, 0, 1, 0],
  'rename log [b]': [0, 0, 1, 0, 0, 0],
  'send [c]': [0, 0, 0, 0, 0, 0],
});

test('a later campaign continues with the stored trials', () => {
  const store = temporary('continues');
  const first = new SiteTables(store);
  expect(first.inform(spec).triedSites).toBeUndefined();
  first.add(spec, VISITS, 500);
  first.save();
  expect(first.coverageOf(spec)).toMatchObject({
    reached: 3,
    crashed: 1,
    trials: 4,
    untried: ['rename log [b]', 'send [c]'],
    lastNew: 500,
  });

  const second = new SiteTables(store);
  expect(second.inform(spec).triedSites).toMatchObject({ a: '020010r', b: '001000r', c: '000000r' });
  expect(second.inform(specWith('kill')).triedSites).toBeUndefined();
  second.add(spec, visitsOf({ 'rename log [b]': [1, 0, 0, 0, 0, 0] }), 100);
  expect(second.coverageOf(spec)).toMatchObject({ reached: 1, crashed: 1, trials: 2, lastNew: 0 });
});

test('a site is rare if at most four runs have reached it, or two thirds as many as the most frequent site', () => {
  const tables = new SiteTables();
  const rareAfter = (runs: number, ...ids: string[]) => {
    const visits = ids.map((id) => ({ site: parseSite(`send [${id}]`), trials: [] }));
    for (let i = 0; i < runs; i++) tables.add(spec, visits);
    return ['a', 'b'].filter((id) => tables.inform(spec).triedSites![id]!.endsWith('r'));
  };
  expect(rareAfter(4, 'a', 'b')).toEqual(['a', 'b']);
  expect(rareAfter(2, 'a', 'b')).toEqual([]);
  expect(rareAfter(2, 'a')).toEqual([]);
  expect(rareAfter(1, 'a')).toEqual(['b']);
});

test.each([
  ['fsync wal/#.wal in sync < save', 'fsync #.wal in sync', '#.wal in sync'],
  ['fdatasync snap/db (deleted) in write', 'fdatasync db (deleted) in write'],
  ['write my data/log', 'write my log'],
  ['send in flush < reply', 'send in flush'],
  ['send vote', 'send vote'],
  ['synced ', 'synced '],
  ['response', 'response'],
])('the stored name of the site "%s" is read, and gives the group keys of stored specs', (...groups) => {
  const site = parseSite(`${groups[0]} [1k3x9z]`);
  expect([describeAction(site), site.id]).toEqual([groups[0], '1k3x9z']);
  expect(groupKeysOf(site)).toEqual(groups.map((text, i) => `${i}-${(nameHash(text) >>> 0).toString(36)}`));
});

test('a group counts its sites with a trial', () => {
  const tables = new SiteTables(temporary('groups'));
  const names = [
    'fsync a/db in commit < put [x]',
    'fsync a/db in commit < put [y]',
    'fsync b/db in commit < trim [z]',
  ];
  tables.add(
    spec,
    names.map((name) => ({ site: parseSite(name), trials: [2] })),
  );
  const { triedSites } = tables.inform(spec);
  expect(['x', ...groupKeysOf(parseSite(names[0]!))].map((key) => triedSites![key])).toEqual([
    '200000r',
    '200000',
    '300000',
    '300000',
  ]);
});

test('untried lines are listed before further call stacks and dependencies, and later campaigns know the tried lines', () => {
  const store = temporary('origins');
  const visit = (id: string, line: string, kills = 0) => ({
    site: { ...parseSite(`send [${id}]`), origin: { line, isDependency: line === 'library' } },
    trials: [kills],
  });
  const tables = new SiteTables(store);
  tables.add(spec, [visit('a', 'library'), visit('b', 'tried'), visit('c', 'tried', 1)]);
  tables.add(spec, [visit('d', 'new'), visit('e', 'new'), visit('f', 'other')]);
  expect(tables.coverageOf(spec)!.untried.map((name) => parseSite(name).id)).toEqual([
    'd',
    'f',
    'b',
    'e',
    'a',
  ]);
  tables.save();
  expect(new SiteTables(store).inform(spec).triedSites).toMatchObject({ tried: '100000' });
});

test('a damaged table is an error that names the file', () => {
  const store = temporary('damaged');
  mkdirSync(join(store, 'sites'), { recursive: true });
  writeFileSync(join(store, 'sites/raft.json'), '{"sites": {"a"');
  expect(() => new SiteTables(store).inform(spec)).toThrow(/raft\.json: the file is damaged/);
});

test.each([
  ['/node/data/member/wal/0000000000000001-00000000000000a3.wal', 'wal/#.wal'],
  ['base/16384/2619_fsm', '#/#_fsm'],
  ['./temp-rewriteaof-bg-412.aof', 'temp-rewriteaof-bg-#.aof'],
  ['snap/tmp4071239', 'snap/tmp#'],
  ['dir/state.XkqPzw', 'dir/state.#'],
  ['S-R3F-CfUmQlpX/snapshots', 'S-#/snapshots'],
  ['version-2/acceptedEpoch.tmp', 'version-#/acceptedEpoch.tmp'],
])('the pattern of %s is %s', (path, pattern) => {
  expect(filePattern(path)).toBe(pattern);
});
