import { describe, expect, test } from 'vitest';
import { SDK_STUB, vacuity } from '../../../checkers/any-run/vacuity.ts';
import { historyOf } from '../../../histories/builder.ts';
import type { History } from '../../../histories/history.ts';
import { check, historyWith, type StoryOp } from '../story.ts';

function warnings(history: History): readonly string[] {
  const verdict = check(vacuity(), history);
  expect(verdict).toMatchObject({ valid: true, anomalies: [], counts: { warnings: verdict.vacuous.length } });
  return verdict.vacuous;
}

const warningsOf = (...operations: readonly StoryOp[]): readonly string[] =>
  warnings(historyWith(...operations));

/** A run that has everything: each test takes one thing away. */
const write: StoryOp = { process: 0, f: 'write', argument: 1, key: 'x', from: 0 };
const read: StoryOp = { process: 1, f: 'read', result: 1, key: 'x', from: 20 };
const cut: StoryOp = { process: 'nemesis', f: 'network/cut', argument: { grudge: {} }, from: 30 };
const during: StoryOp = { process: 0, f: 'write', argument: 2, key: 'x', from: 40 };
const heal: StoryOp = { process: 'nemesis', f: 'heal', from: 50 };
const finalRead: StoryOp = { process: 1, f: 'read', result: 2, key: 'x', from: 60 };

test('a run that read, succeeded, felt its faults and read at the end is not vacuous', () => {
  expect(warningsOf(write, read, cut, during, heal, finalRead)).toEqual([]);
});

test("a host with Antithesis's stub library in real time is a blind spot", () => {
  const stub = {
    time: 0,
    process: 'nemesis',
    type: 'info',
    f: SDK_STUB,
    node: 'api',
    value: '/usr/lib/libvoidstar.so',
  } as const;
  expect(warnings(historyOf([stub]))).toContainEqual(
    expect.stringMatching(/on api were not checked.*libvoidstar.*discards/),
  );
});

test('a run without operations is vacuous', () => {
  expect(warnings(historyOf([]))).toEqual(['no client performed an operation']);
  expect(warningsOf({ process: 'nemesis', f: 'heal' })).toEqual(['no client performed an operation']);
});

test('a function that never succeeded is named', () => {
  const failed: StoryOp = { process: 2, f: 'cas', argument: [1, 2], key: 'x', from: 10, outcome: 'fail' };
  expect(warningsOf(write, read, failed, { ...failed, from: 20, outcome: 'none' })).toEqual([
    'no cas ever succeeded',
  ]);
  expect(warningsOf(write, read, failed, { ...failed, from: 20, outcome: 'ok' })).toEqual([]);
});

describe('reads that never saw a value', () => {
  test.each([null, [], {}, ''])('such as %j', (nothing) => {
    const blind: StoryOp = { ...read, result: nothing, ...(nothing === null ? { argument: null } : {}) };
    expect(warningsOf(write, blind)).toEqual(['no read ever saw a value']);
    expect(warningsOf(write, blind, { ...read, from: 30, result: 0 })).toEqual([]);
  });

  test('are found in transactions too', () => {
    const txn = (value: unknown, from: number): StoryOp => ({ process: 0, f: 'txn', argument: value, from });
    const blind = txn(
      [
        ['append', 'x', 1],
        ['r', 'y', []],
      ],
      0,
    );
    expect(warningsOf(blind)).toEqual(['no read ever saw a value']);
    expect(warningsOf(blind, txn([['r', 'x', [1]]], 10))).toEqual([]);
  });

  test('are not missed where there are no reads, or none succeeded', () => {
    expect(warningsOf(write)).toEqual([]);
    expect(warningsOf(write, { ...read, outcome: 'fail' })).toEqual(['no read ever succeeded']);
  });
});

describe('a fault that nothing felt', () => {
  const unfelt = 'no operation was in progress during any network/cut fault';

  test('is named when operations ended before and began after', () => {
    expect(warningsOf(write, read, cut, heal, finalRead)).toEqual([unfelt]);
  });

  test('is felt by an operation that began before and ended within, or after', () => {
    for (const to of [35, 70])
      expect(warningsOf(write, { ...read, to }, cut, heal, { ...finalRead, from: 80 })).toEqual([]);
  });

  test('is felt by an operation that was never answered', () => {
    expect(
      warningsOf(write, { ...write, process: 3, from: 25, outcome: 'none' }, cut, heal, finalRead),
    ).toEqual([]);
  });

  test('is named though another kind was felt, and not when one of its kind was', () => {
    const kill: StoryOp = { process: 'nemesis', f: 'process/kill', argument: { node: 'n1' }, from: 70 };
    expect(warningsOf(write, read, cut, during, heal, finalRead, kill)).toEqual([
      'no operation was in progress during any process/kill fault',
      expect.stringContaining('no read succeeded after the last fault'),
    ]);
    expect(warningsOf(write, read, cut, during, heal, finalRead, { ...cut, from: 70 })).toEqual([
      expect.stringContaining('no read succeeded after the last fault'),
    ]);
  });

  test('is named with the reason when the world refused it', () => {
    const common = { process: 'nemesis', f: 'clock/step', value: { node: 'n1', by: 1 } } as const;
    const refused = [
      { ...common, time: 40_000_000, type: 'invoke' },
      { ...common, time: 41_000_000, type: 'info', error: 'no clocks here' },
    ] as const;
    expect(warnings(historyOf([...historyWith(write, read), ...refused]))).toEqual([
      'the fault clock/step never took effect: no clocks here',
    ]);
  });

  test('is noted when the world refused it only at times', () => {
    const common = { process: 'nemesis', f: cut.f, value: cut.argument } as const;
    const refused = [
      { ...common, time: 70_000_000, type: 'invoke' },
      { ...common, time: 71_000_000, type: 'info', error: 'nft failed' },
    ] as const;
    const felt = historyWith(write, read, cut, during, heal, finalRead);
    expect(check(vacuity(), historyOf(felt)).notes).toBeUndefined();
    expect(check(vacuity(), historyOf([...felt, ...refused])).notes).toEqual([
      'network/cut did not always take effect: nft failed',
    ]);
  });
});

describe('final reads', () => {
  test('are missed when none succeeded after the last repair', () => {
    const missing = [
      'no read succeeded after the last fault, so no acknowledged write was verified (key "x")',
    ];
    expect(warningsOf(write, read, cut, during, heal)).toEqual(missing);
    expect(warningsOf(write, read, cut, during, heal, { ...finalRead, outcome: 'info' })).toEqual([
      expect.stringContaining(`${missing[0]}; most often the error was`),
    ]);
    expect(warningsOf(write, read, cut, during, { ...finalRead, from: 49, to: 70 }, heal)).toEqual(missing);
  });

  test('may come before a healing that finds nothing to repair', () => {
    const rejoined: StoryOp = { process: 'nemesis', f: 'network/heal', from: 50 };
    expect(warningsOf(write, read, cut, during, rejoined, finalRead, { ...heal, from: 70 })).toEqual([]);
  });

  test('are missed for the keys that were changed and not read', () => {
    const other: StoryOp = { ...write, key: 'y', from: 45 };
    expect(warningsOf(write, read, cut, during, other, heal, finalRead)).toEqual([
      '1 of 2 keys with acknowledged writes had no successful read after the last fault (key "y")',
    ]);
    expect(warningsOf(write, read, cut, during, { ...other, outcome: 'fail' }, heal, finalRead)).toEqual([]);
  });

  test('of transactions count for each key that they read', () => {
    const append: StoryOp = {
      process: 0,
      f: 'txn',
      argument: [
        ['append', 'x', 1],
        ['append', 'y', 2],
      ],
      from: 0,
    };
    const final = (...micros: unknown[]): StoryOp => ({ process: 1, f: 'txn', argument: micros, from: 60 });
    expect(warningsOf(append, heal, final(['r', 'x', [1]]))).toEqual([
      '1 of 2 keys with acknowledged writes had no successful read in the whole run (key "y")',
    ]);
    expect(warningsOf(append, heal, final(['r', 'x', [1]], ['r', 'y', [2]]))).toEqual([]);
  });

  test('are not asked of a history that was never healed, or never read', () => {
    expect(warningsOf(write, read)).toEqual([]);
    expect(warningsOf(write, { ...heal, from: 10 })).toEqual([]);
  });
});

describe('faults that hit nothing', () => {
  const fault = (f: string, argument: unknown, from: number): StoryOp => ({
    process: 'nemesis',
    f,
    argument,
    from,
  });

  test('such as cuts of links over which nobody talked', () => {
    const healed = (lost: number) => fault('heal', { lostToCuts: lost }, 50);
    expect(warningsOf(write, read, cut, during, healed(0), finalRead)).toEqual([
      'no message was sent over a link while it was cut',
    ]);
    expect(warningsOf(write, read, cut, during, healed(2), finalRead)).toEqual([]);
  });

  test.each([
    [[], false],
    [['write'], false],
    [['missing', 'write'], false],
    [['missing'], true],
    [['missing', 'write', 'read'], true],
  ])('power losses after which a file has the accesses %j reach the data: %s', (accesses, isReached) => {
    const loss = fault('disk/lose-unsynced', { unsynced: 0, writtenFiles: 1 }, 30);
    const revisits = accesses.map((access) => ({
      process: 'nemesis',
      type: 'info',
      f: 'file/revisit',
      node: 'n1',
      value: { file: 'set.log', access },
      time: 1e9,
    }));
    const history = historyOf([
      ...historyWith(write, read, loss, during, heal, finalRead),
      ...revisits,
    ] as never);
    expect(check(vacuity(), history)).toMatchObject(
      isReached
        ? { vacuous: [], notes: ['no power loss found unsynced data'] }
        : { vacuous: [expect.stringContaining('no power loss reached the data')] },
    );
  });
});
