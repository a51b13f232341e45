import { expect, test } from 'vitest';
import { HistoryBuilder } from '../../../histories/builder.ts';
import { resultOf } from '../../../src/cli/reports/campaign-result.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import {
  describeFaultCounts,
  FaultCounter,
  type FaultCounts,
} from '../../../src/run/perform/fault-counts.ts';
import { countHits } from '../../../src/run/perform/fault-hits.ts';
import { registry } from '../../../src/run/registry.ts';
import { Tally } from '../../../src/search/campaign/tally.ts';
import { Store } from '../../../src/store/store.ts';

const { spec } = resolveSpec({ system: 'etcd', seed: 1 }, registry);
const specs = new Map([['testId', spec]]);
const UNUSED = { leaderChanges: 0, kills: 2, membershipChanges: 0, 'maintenance:compact': 0 };

function tallyOf(isGeneral: boolean, ...runs: (FaultCounts | undefined)[]): Tally {
  const tally = new Tally(specs, isGeneral);
  for (const [seed, struck] of runs.entries())
    tally.add({ testId: 'testId', seed, valid: true, operations: 0, faults: 0, events: 0, nanos: 0, struck });
  return tally;
}

test('only faults with an effect, completed changes and new leaders count', () => {
  const builder = new HistoryBuilder();
  const add = (type: 'invoke' | 'info', f: string, value: unknown) =>
    builder.append({ process: 'nemesis', time: 0, type, f, value });
  for (const [f, result] of [
    ['disk/lose-unsynced', null],
    ['process/kill', 'was dead'],
    ['clock/step', null],
    ['clock/reset', null],
    ['members/leave', 'leaves'],
    ['members/leave', 'leaves'],
  ] as const) {
    add('invoke', f, { node: 'n1' });
    add('info', f, result);
  }
  add('info', 'members/left', null);
  const counter = new FaultCounter();
  for (const leaders of [[], ['n1'], [], ['n1'], ['n1', 'n2'], ['n2'], ['n1', 'n2'], ['n2']])
    counter.noteLeaders(leaders);
  expect(describeFaultCounts(counter.countsOf(builder.build(), { hasLeaders: true, memberRules: {} }))).toBe(
    '1 leader change, 0 partitions, 0 kills, 1 power loss, 0 pauses, 1 clock fault, 0 disk faults, 1 membership change',
  );
});

test('each fault counts once, under its name in findings, for the role that it has hit', () => {
  const builder = new HistoryBuilder();
  const inject = (f: string, value: unknown, result: unknown = null) => {
    builder.append({ process: 'nemesis', time: 0, type: 'invoke', f, value });
    builder.append({ process: 'nemesis', time: 0, type: 'info', f, value: result });
  };
  const observe = (f: string, node: string, value: unknown) =>
    builder.append({ process: 'nemesis', time: 0, type: 'info', f, node, value });
  inject('network/cut', { grudge: { db1: ['db2', 'web1'], db2: ['db1'], web1: ['db1'] }, mode: 'drop' });
  inject('disk/slow', { node: 'db2', fsync: 1 });
  inject('process/kill', { node: 'web1' });
  inject('process/kill', { node: 'web1' }, 'was dead');
  inject('process/kill', { node: 'db2', forever: true });
  inject('maintenance/upgrade', { node: 'db1', version: 'current' }, 'was dead');
  inject('members/leave', { node: 'db1' });
  observe('maintenance/done', 'db1', { operation: 'restart' });
  observe('maintenance/failed', 'db1', { operation: 'compact' });
  const topology = [
    { name: 'db', role: 'db', nodes: ['db1', 'db2'] },
    { name: 'web', role: 'web', nodes: ['web1'] },
  ];
  expect(countHits(builder.build(), topology as never, { operations: ['compact'], procedures: {} })).toEqual(
    Object.fromEntries(
      ['partition:db', 'slow disk:db', 'kill:web', 'permanent kill:db', 'maintenance:db']
        .flatMap((name) => [name, name.split(':')[0]])
        .map((name) => [`hit:${name}`, 1]),
    ),
  );
});

test('a capability is a blind spot of a general campaign until a run uses it', () => {
  const unused = ({ coverage }: Tally) => coverage.blindSpotsOf(spec).map(({ name }) => name.split(':')[1]);
  expect(unused(tallyOf(true, UNUSED))).toEqual(['leads', 'members', 'maintenance']);
  expect(unused(tallyOf(true, { leaderChanges: 1, 'maintenance:compact': 1 }, UNUSED))).toEqual(['members']);
  expect(unused(tallyOf(true, { 'procedure:restore': 0, wipes: 0, versionChanges: 0 }))).toEqual([
    'procedures',
    'toleratesWipes',
    'maintenance/upgrade',
  ]);
  expect(unused(tallyOf(false, UNUSED))).toEqual([]);
});

test('a campaign that has only drawn mixed clusters has a blind spot', () => {
  const { coverage } = tallyOf(true, { versionChanges: 2 });
  const name = 'ineffective-fault:maintenance/upgrade/complete';
  expect(coverage.blindSpotsOf(spec)).toMatchObject([{ name }]);
  coverage.add(spec, { gaps: { [name]: true } });
  expect(coverage.blindSpotsOf(spec)).toEqual([]);
});

test('a campaign of an earlier release without a plan shows the sums of its faults, if it has them', () => {
  const record = {
    name: 'etcd',
    build: '',
    ended: true,
    expect: 'valid',
    isGeneral: true,
    cells: {},
  } as const;
  const page = (tally: Tally) =>
    JSON.stringify(
      resultOf(
        { record, facts: {}, tally, elapsedMs: 1, ending: 'seeds' },
        { store: new Store('.'), momus: 'momus' },
      ),
    );
  expect(page(tallyOf(true, UNUSED, UNUSED))).toMatch(
    /0 leader changes, 4 kills.*no membership change completed/s,
  );
  expect(page(tallyOf(true, undefined))).not.toContain('leader change');
});
