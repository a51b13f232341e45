import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { DEFAULT_BUDGET } from '../../checkers/checker.ts';
import { suitedTo } from '../../checkers/suited.ts';
import { readHistory } from '../../histories/read.ts';
import { temporaryFolder } from './temporary.ts';

const path = temporaryFolder();

type Call = readonly [input: unknown, output: unknown, from: number | string, to: number | string];

const operations = (calls: readonly Call[]) =>
  calls.map(
    ([input, output, from, to], i) =>
      `{"ClientId":${i % 2},"Input":${JSON.stringify(input)},"Call":${from},"Output":${JSON.stringify(output)},"Return":${to},"Metadata":null}`,
  );

async function judge(text: string) {
  writeFileSync(path('operations.json'), text);
  const { format, history } = await readHistory(path('operations.json'));
  expect(format).toBe('porcupine');
  const [verdict] = suitedTo(history)!.checkers.map((each) =>
    each.check(history, { budget: DEFAULT_BUDGET }),
  );
  return { valid: verdict!.valid, functions: history.fNames };
}

const put = { Op: 1, Key: 'x', Value: 'a' };
const get = { Op: 0, Key: 'x', Value: '' };

test.each<[string, readonly Call[], boolean, readonly string[]]>([
  [
    'a store',
    [
      [put, { Value: '' }, 0, 10],
      [get, { Value: 'a' }, 20, 30],
    ],
    true,
    ['write', 'read'],
  ],
  [
    'a store, stale',
    [
      [put, { Value: '' }, 0, 10],
      [get, { Value: '' }, 20, 30],
    ],
    false,
    ['write', 'read'],
  ],
  [
    'a store with append',
    [
      [put, {}, 0, 10],
      [{ op: 2, key: 'x', value: 'b' }, {}, 11, 12],
      [get, { value: 'ab' }, 20, 30],
    ],
    true,
    ['put', 'append', 'get'],
  ],
  [
    'a register',
    [
      [{ Op: false, Value: 7 }, 0, 0, 10],
      [{ Op: true, Value: 0 }, 0, 5, 8],
    ],
    true,
    ['write', 'read'],
  ],
  [
    'a register that holds 0 at first and again',
    [
      [{ Op: true, Value: 0 }, 0, 0, 5],
      [{ op: 'cas', from: 0, to: 1 }, { ok: true }, 10, 15],
      [{ Op: false, Value: 0 }, 0, 20, 25],
      [{ Op: true, Value: 0 }, 0, 30, 35],
    ],
    true,
    ['read', 'cas', 'write'],
  ],
  [
    'a register with cas',
    [
      [{ op: 1, arg1: 1, arg2: 0 }, { ok: true }, 0, 10],
      [{ op: 2, arg1: 1, arg2: 3 }, { ok: true }, 11, 20],
      [{ op: 0, arg1: 0, arg2: 0 }, { ok: false, exists: true, value: 1 }, 21, 30],
    ],
    false,
    ['write', 'cas', 'read'],
  ],
  [
    'a set',
    [
      [{ op: true, value: 4 }, {}, 0, 10],
      [{ op: false }, { values: [4] }, 20, 30],
    ],
    true,
    ['add', 'read'],
  ],
  [
    'a set that holds 0',
    [
      [{ op: true, value: 0 }, {}, 0, 10],
      [{ op: false }, { values: [0] }, 20, 30],
    ],
    true,
    ['add', 'read'],
  ],
  [
    'touching calls',
    [
      [put, {}, 0, 20],
      [get, { value: '' }, 20, 30],
    ],
    true,
    ['write', 'read'],
  ],
  [
    'Unix nanoseconds, whose last digits decide',
    [
      [put, {}, '1734400000000000001', '1734400000000000003'],
      [get, {}, '1734400000000000002', '1734400000000000009'],
    ],
    true,
    ['write', 'read'],
  ],
])("Porcupine's operations as Go writes them: %s", async (_, calls, valid, functions) => {
  const lines = operations(calls);
  expect(await judge(`[${lines.join(',\n')}]`)).toEqual({ valid, functions });
  expect(await judge(lines.join('\n'))).toEqual({ valid, functions });
});

test("Porcupine's events, and inputs is not recognized", async () => {
  const event = (kind: boolean, value: unknown, id: number) =>
    JSON.stringify({ ClientId: 0, Kind: kind, Value: value, Id: id });
  const events = [
    event(false, put, 0),
    event(true, {}, 0),
    event(false, get, 1),
    event(true, { value: '' }, 1),
  ];
  expect((await judge(`[${events.join()}]`)).valid).toBe(false);
  await expect(judge(operations([[{ move: 'e4' }, null, 0, 1]]).join())).rejects.toThrow(/is not recognized/);
});
