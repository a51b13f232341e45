import { describe, expect, test } from 'vitest';
import { conflictOf } from '../../../checkers/serial/conflicts.ts';
import type { ObservedCall, TrialOutcome } from '../../../checkers/serial/outcome.ts';
import { HistoryBuilder } from '../../../histories/builder.ts';
import type { TestResult } from '../../../src/core/function-test/run/task.ts';
import type { TestOperation, Trial } from '../../../src/core/world/interleaving.ts';
import { prerequisitesOf } from '../../../src/core/world/prerequisites.ts';
import { explain } from '../../../src/run/trials/explain.ts';
import { locate, namesOf } from '../../../src/run/trials/operation-names.ts';
import { TrialRunner } from '../../../src/run/trials/trial-runner.ts';
import { scenariosLike, scenariosOf } from '../../../src/search/interleave/choose-scenarios.ts';
import { disturbancesOf, interleavingsOf, type Step } from '../../../src/search/interleave/choose-steps.ts';
import { LookAhead } from '../../../src/search/look-ahead.ts';
import { clears, isResetRequest } from '../../../src/worlds/hosts/virtual-time/interleaving/suite/resets.ts';

/** Makes calls from texts such as `read users` and `write users`. */
function calls(...texts: string[]): ObservedCall[] {
  return texts.map((text) => {
    const [verb, name] = text.split(' ') as [string, string];
    const access = verb === 'read' ? { reads: [name], writes: [] } : { reads: [], writes: [name] };
    return {
      from: 'api',
      to: 'db',
      text,
      pattern: text,
      effect: verb === 'read' ? 'none' : 'write',
      locks: [],
      time: 0,
      ...access,
    };
  });
}

function operation(number: number, route: string, more: Partial<TestOperation> = {}): TestOperation {
  const isRead = route.startsWith('GET');
  const values = {
    creates: {},
    needs: [],
    inHeaders: [],
    request: { address: '', port: 80, line: route, headers: [], body: '' },
  };
  return {
    number,
    route,
    text: route,
    host: 'test',
    isRead,
    mayWrite: !isRead,
    hasSucceeded: true,
    duration: 1,
    ...values,
    ...more,
  };
}

function survey(requests: (readonly [route: string, ...calls: string[]])[]) {
  return {
    operations: requests.map(([route], i) => operation(i + 1, route)),
    calls: Object.fromEntries(requests.map(([, ...texts], i) => [i + 1, calls(...texts)])),
    databases: [],
  };
}

const planOf = (...args: Parameters<typeof survey>) =>
  scenariosOf(survey(...args), 0).flatMap((one) =>
    one.isPlanned ? [[one.operation, one.with].join(' ').trim()] : [],
  );

describe('scenarios', () => {
  test('operations that conflict are paired at any distance, and others are not', () => {
    const between = Array.from({ length: 20 }, () => ['GET /news', 'read news'] as const);
    const plan = planOf([
      ['POST /buy', 'read stock', 'write stock'],
      ...between,
      ['POST /refill', 'write stock'],
    ]);
    expect(plan).toEqual(['1 1', '22 22', '1', '22', '1 22']);
  });

  test('operations are alike by their calls, and not by their route', () => {
    const plan = planOf([
      ['POST /graphql', 'write a'],
      ['POST /graphql', 'write b'],
      ['POST /other', 'write a'],
    ]);
    expect(plan).toEqual(['1 1', '2 2', '1', '2']);
  });

  test('the plan grows with the kinds of operation, and not with the requests', () => {
    const requests = (count: number) =>
      Array.from(
        { length: count },
        (_, i) => ['POST /x', 'read sessions', `read t${i % 10}`, `write t${i % 10}`] as const,
      );
    expect(planOf(requests(300))).toHaveLength(30);
  });

  test('a rejected request is tried if it writes', () => {
    const test = survey([['POST /login', 'read users', 'write users']]);
    const rejected = { ...test, operations: [operation(1, 'POST /login', { hasSucceeded: false })] };
    expect(scenariosOf(rejected, 0)).toHaveLength(2);
    expect(scenariosOf({ ...rejected, calls: { 1: calls('read users') } }, 0)).toEqual([]);
  });

  test('a request that found nothing to delete is paired with the earlier write', () => {
    expect(
      planOf([
        ['PUT /lock', 'write lock'],
        ['DELETE /lock', 'read lock'],
      ]),
    ).toContain('1 2');
  });

  test('operations are not paired across a reset', () => {
    const both = survey([
      ['POST /a', 'read n', 'write n'],
      ['POST /b', 'read n', 'write n', 'write m'],
    ]);
    const pairsIn = (epoch: number | undefined) =>
      scenariosOf(
        { ...both, operations: [both.operations[0]!, { ...both.operations[1]!, epoch }] },
        100,
      ).filter((one) => one.operation === 1 && one.with === 2);
    expect([pairsIn(undefined).length, pairsIn(1).length]).toEqual([1, 0]);
  });

  test.each([
    ['TRUNCATE users CASCADE', true],
    ['DELETE FROM "public"."User" WHERE 1=1', true],
    ['select 1; delete from users', true],
    ['FLUSHDB', true],
    ['users.delete {"deletes":[{"q":{},"limit":0}],"ordered":true}', true],
    ['dropDatabase', true],
    ['DELETE FROM users WHERE id = $1', false],
    ['users.delete {"deletes":[{"q":{"id":1},"limit":0}]}', false],
  ])('%s resets the data: %s', (text, isReset) => expect(clears(text)).toBe(isReset));

  test.each([
    ['POST /test/reset', true],
    ['POST /__reset', true],
    ['POST /resetTables', true],
    ['DELETE /testimonials', false],
    ['DELETE /contests', false],
    ['DELETE /presets', false],
  ])('%s exists only for tests: %s', (route, isReset) =>
    expect(isResetRequest(route, ['DELETE FROM t'])).toBe(isReset),
  );

  test('B gets the earlier steps that do not depend on A', () => {
    const all = [
      operation(1, 'POST /carts/:id/pay'),
      operation(2, 'POST /carts'),
      operation(3, 'POST /carts/:id/items', { needs: [2] }),
      operation(4, 'POST /unrelated'),
      operation(5, 'POST /carts/:id/pay', { needs: [2] }),
      operation(6, 'POST /receipts/:id', { needs: [1] }),
    ];
    expect(prerequisitesOf(all[0]!, all[4]!, all)?.map(({ number }) => number)).toEqual([2, 3]);
    expect(prerequisitesOf(all[0]!, all[5]!, all)).toBeUndefined();
  });
});

describe('steps', () => {
  const named = (steps: readonly Step[]) =>
    steps.map(({ kind, at }) => `${kind} ${at?.split(': ')[1] ?? ''}`.trim());
  const twice = (own: ObservedCall[]) => interleavingsOf({ A: { own, all: own } }, { A: [], B: own });

  test('a delay lies between two conflicting calls, first before the write of what was read', () => {
    const { planned, others } = twice(
      calls('read settings', 'read users', 'read options', 'write log', 'write users', 'read help'),
    );
    expect(named(planned)).toEqual(['hold write users', 'hold write log', 'random']);
    expect(named(others)).toContain('hold read help');
  });

  test('on a shared connection the call before it is delayed too', () => {
    const own = calls('read n', 'write n').map((call) => ({ ...call, isShared: true as const }));
    expect(named(twice(own).planned)).toEqual(['hold read n', 'hold write n', 'random']);
  });

  test('each table gets a delay before any gets a second', () => {
    const own = calls('read options', 'write options a', 'write options b', 'read users', 'write users');
    expect(named(twice(own).planned).slice(0, 3)).toEqual([
      'hold write options a',
      'hold write users',
      'hold write options b',
    ]);
  });

  test('a synchronous call is not delayed', () => {
    const own = calls('read n', 'write n').map((call) => ({ ...call, isSynchronous: true as const }));
    expect(named(twice(own).planned)).toEqual(['random']);
  });

  test('a delay outlasts a lock that expires', () => {
    const [lock, ...rest] = calls('write lock', 'read n', 'write n');
    expect(twice([{ ...lock!, lease: 5_000 }, ...rest]).planned).toContainEqual(
      expect.objectContaining({ at: 'api → db: write n', delay: 6e9 }),
    );
  });

  test('an operation is interrupted between its effects, and each new statement fails once', () => {
    const { planned } = disturbancesOf(
      calls('read old', 'read new', 'write a', 'write b'),
      [],
      new Set(['api → db: read new']),
    );
    expect(named(planned)).toEqual([
      'failed-call write b',
      'lost-response write a',
      'lost-response write b',
      'kill write b',
      'burst',
      'failed-call read new',
    ]);
  });
});

test('two findings are not one bug merely because a delay has separated the same two reads', () => {
  const conflictAfter = (next: string) => {
    const [first, second, other] = calls('read users', next, 'write users') as [
      ObservedCall,
      ObservedCall,
      ObservedCall,
    ];
    const held = { ...second, by: 'A' } as const;
    const log = [
      { ...first, by: 'A' },
      { ...held, disturbance: 'held' },
      { ...other, by: 'B' },
      { ...held, disturbance: 'released' },
    ];
    return conflictOf({ mode: 'pair', calls: log } as unknown as TrialOutcome).calls;
  };
  expect(conflictAfter('write users')).toHaveLength(2);
  expect(conflictAfter('read users')).toEqual([]);
});

test('a time is no race if the serial runs with other clocks did not finish', async () => {
  const participants = ['A', 'B'].map((label) => ({
    label,
    number: 1,
    route: 'POST /x',
    text: 'POST /x',
    isRead: false,
  }));
  const runner = new TrialRunner(survey([['POST /x']]), async ({ trial, hasOtherSeed }) => {
    const history = new HistoryBuilder();
    const response = { status: 201, body: `2026-01-05 09:00:0${trial?.kind === 'serial' ? 3 : 4}` };
    const observations = [
      { responses: { A: response, B: response }, reads: {}, tables: {}, requests: {}, time: 2_000 },
    ];
    const value = {
      mode: 'pair',
      participants,
      observations,
      calls: [],
      known: [],
      now: 0,
      databases: [],
      unread: [],
    };
    if (!hasOtherSeed && trial!.variant === undefined)
      history.append({ time: 0, process: 'nemesis', type: 'info', f: 'trial/outcome', value });
    return { history: history.build() } as TestResult;
  });
  const run = await runner.run({
    operation: 1,
    with: 1,
    names: ['POST /x', 'POST /x'],
    kind: 'random',
    order: 'AB',
    settle: 1,
  });
  expect(run.outcome).toBeDefined();
  expect(await explain(run, { runner, acceptedPaths: [], recoveryTime: 1 })).toBeUndefined();
});

describe('a stored trial', () => {
  const before = survey([['POST /login'], ['POST /add'], ['POST /add']]);
  const trial: Trial = {
    operation: 3,
    with: 3,
    names: namesOf([3, 3], before.operations),
    kind: 'random',
    order: 'AB',
    settle: 1,
  };

  test('finds its operations after they have moved', () => {
    const after = survey([['GET /count'], ['POST /login'], ['POST /add'], ['POST /add']]);
    expect(locate(trial, after.operations)).toMatchObject({ operation: 4, with: 4 });
    expect(scenariosLike(trial, after).map((one) => one.operation)).toEqual([4, 3]);
  });

  test('says which operation is gone', () => {
    expect(locate(trial, before.operations.slice(0, 2))).toContain(
      'no longer has the operation POST /add #2',
    );
  });
});

test('a worker goes on with later tasks while the first is still running, and prefers those of its snapshot', async () => {
  const begun: string[] = [];
  let finishFirst!: (value: string) => void;
  const tasks = [0, 1, 2, 1].map((snapshot, i) => ({
    id: String(i),
    snapshot,
    perform() {
      if (begun.push(String(i)) === 4) finishFirst('first');
      return i === 0 ? new Promise<string>((resolve) => (finishFirst = resolve)) : Promise.resolve('later');
    },
  }));
  expect(await new LookAhead<string>(2, 4).take(tasks[0]!, tasks.slice(1))).toBe('first');
  expect(begun).toEqual(['0', '1', '3', '2']);
});
