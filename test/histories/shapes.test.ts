import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readHistory } from '../../histories/read.ts';
import { temporaryFolder } from './temporary.ts';

const path = temporaryFolder();

type Line = readonly [process: number, type: string, f: string, value: unknown];

const edn = (value: unknown): string =>
  Array.isArray(value)
    ? `[${value.map(edn).join(' ')}]`
    : typeof value === 'object' && value !== null
      ? `{${Object.entries(value)
          .map(([name, held]) => `:${name} ${edn(held)}`)
          .join(' ')}}`
      : value === null
        ? 'nil'
        : JSON.stringify(value);

const json = ([process, type, f, value]: Line) => JSON.stringify({ process, type, f, value });

/** A history as each format has it. */
const FORMATS: Readonly<Record<string, (lines: readonly Line[]) => string>> = {
  'h.jsonl': (lines) => `${lines.map(json).join('\n')}\n`,
  'h.json': (lines) => `[${lines.map(json).join(',\n')}]`,
  'h.edn': (lines) =>
    lines
      .map(([p, type, f, value]) => `{:process ${p} :type :${type} :f :${f} :value ${edn(value)}}\n`)
      .join(''),
  'history.txt': (lines) =>
    lines.map(([p, type, f, value]) => `${p}\t:${type}\t:${f}\t${edn(value)}\n`).join(''),
};

async function read(text: string, name: string, tuples?: boolean) {
  writeFileSync(path(name), text);
  const { history, warnings } = await readHistory(path(name), { tuples });
  const events = Array.from(history, ({ f, key, value }) => [f, key, value]);
  return { history, events, warnings: warnings.map(({ message }) => message).join('\n') };
}

const call = (f: string, asked: unknown, answered = asked): Line[] => [
  [0, 'invoke', f, asked],
  [0, 'ok', f, answered],
];

const KEYED = [
  ['write', 'k', 1],
  ['write', 'k', 1],
  ['cas', 'k', [1, 2]],
  ['cas', 'k', [1, 2]],
  ['read', 'k', null],
];

test.each<[string, readonly Line[]]>([
  [
    '[key value], [key [old new]]',
    [...call('write', ['k', 1]), ...call('cas', ['k', [1, 2]]), ...call('read', ['k', null], ['k', 2])],
  ],
  [
    '[key old new]',
    [...call('write', ['k', 1]), ...call('cas', ['k', 1, 2]), ...call('read', ['k', null], ['k', 2])],
  ],
  [
    'reads that name their key alone',
    [...call('write', ['k', 1]), ...call('cas', ['k', 1, 2]), ...call('read', 'k', ['k', 2])],
  ],
  [
    'answers without a key',
    [...call('write', ['k', 1]), ...call('cas', ['k', 1, 2]), ...call('read', ['k'], 2)],
  ],
  [
    'fields',
    [
      ...call('write', { key: 'k', value: 1 }),
      ...call('cas', { key: 'k', from: 1, to: 2 }),
      ...call('read', { key: 'k' }, { key: 'k', value: 2 }),
    ],
  ],
])('keys in values are found in every format: %s', async (_, lines) => {
  for (const [name, written] of Object.entries(FORMATS)) {
    const { events, warnings } = await read(written(lines), name);
    expect(events.slice(0, 5), name).toEqual(KEYED);
    expect(events.at(-1)!.at(-1)).toBe(2);
    expect(warnings).toContain('key');
  }
});

test('pairs that a register holds, and the values of a cas, are no keys, nor are any where the user says so', async () => {
  const pairs = [
    ...call('write', ['a', 'b']),
    ...call('cas', [
      ['a', 'b'],
      ['a', 'c'],
    ]),
    ...call('read', null, ['a', 'c']),
  ];
  const keyed = [...call('write', ['k', 1]), ...call('read', ['k', null], ['k', 1])];
  for (const [name, written] of Object.entries(FORMATS)) {
    expect((await read(written(pairs), name)).events[0], name).toEqual(['write', undefined, ['a', 'b']]);
    expect((await read(written(keyed), name, false)).events[0], name).toEqual(['write', undefined, ['k', 1]]);
  }
});

test('what Momus wrote is read as it stands', async () => {
  const [first, ...rest] = [...call('write', ['k', 1]), ...call('read', ['k', null], ['k', 1])].map(json);
  const own = [first!.replace('}', ',"formatVersion":1}'), ...rest].join('\n');
  expect((await read(own, 'own.jsonl')).events[0]).toEqual(['write', undefined, ['k', 1]]);
});

const event = (fields: string) => `{"type":"ok","f":"read","process":0,"value":1,${fields}}\n`;

test.each([
  ['"time":null', 0],
  ['"time":"1734400000000000123"', 1.7344e18],
  ['"time":1734400000000000123', 1.7344e18],
  ['"time":"2024-12-17T01:46:40.000000123Z"', 1.7344e18],
  ['"time":"2024-12-17 02:46:40,5+01:00"', 1.7344000005e18],
])('a time may be %s', async (field, time) => {
  expect((await read(event(field), 'h.jsonl')).history.time[0]).toBe(time);
  const keyword = event(field)
    .replace(/"(\w+)":/g, ':$1 ')
    .replaceAll('null', 'nil');
  expect((await read(keyword, 'h.edn')).history.time[0]).toBe(time);
});

const numbered = (...lines: readonly (readonly [process: number, type: string, index: number])[]) =>
  lines
    .map(([process, type, index]) => `{"process":${process},"type":"${type}","f":"read","index":${index}}\n`)
    .join('');

test('indices that begin at 1 are usual; those that count calls, or the events of each process, are left out', async () => {
  const one = numbered([0, 'invoke', 1], [0, 'ok', 2]);
  expect((await read(one, 'h.jsonl')).warnings).not.toContain('indices begin');
  for (const text of [
    numbered([0, 'invoke', 0], [0, 'ok', 1], [1, 'invoke', 0], [0, 'invoke', 2], [1, 'ok', 1]),
    numbered([0, 'invoke', 1], [1, 'invoke', 2], [1, 'ok', 2], [0, 'ok', 1], [1, 'invoke', 3]),
  ]) {
    const { history, warnings } = await read(text, 'h.jsonl');
    expect([...history].map(({ index }) => index)).toEqual([0, 1, 2, 3, 4]);
    expect(warnings).toContain('the indices number');
  }
  await expect(read(numbered([0, 'invoke', 3], [0, 'ok', 1]), 'h.jsonl')).rejects.toThrow(
    'index 1 comes after 3',
  );
});

test('a last line that is cut within a number, or before it, is left out with a warning', async () => {
  const whole = '0\t:invoke\t:write\t1137\n0\t:ok\t:write\t1137\n1\t:invoke\t:read\tnil\n';
  for (const end of ['1\t:ok\t:read\t11', '1\t:ok\t:read', '1\t:ok\t:re', '1\t:ok\t:read\t[11']) {
    const { events, warnings } = await read(whole + end, 'history.txt');
    expect(events, end).toHaveLength(3);
    expect(warnings).toContain('was left out');
  }
  expect((await read(`${whole}1\t:ok\t:read\t1137`, 'history.txt')).events).toHaveLength(4);
  const sessions = 'w 1 137\n---\nr 1 137\n---\n';
  expect((await read(`${sessions}r 1 1`, 'h.txt')).events).toHaveLength(2);
  expect((await read(`${sessions}r 1`, 'h.txt')).events).toHaveLength(2);
  expect((await read(`${sessions}r 1 137`, 'h.txt')).events).toHaveLength(3);
});

test('a log may have colours and the line ends of Windows, and a list of events the name of lines', async () => {
  const log =
    '\u001b[32mINFO\u001b[0m [2024] jepsen worker 0 - jepsen.util 0\t:invoke\t:read\tnil\u001b[0m\r\n';
  expect((await read(log, 'jepsen.log')).events).toEqual([['read', undefined, null]]);
  const lines = call('write', 5);
  expect((await read(FORMATS['h.json']!(lines), 'list.jsonl')).events).toHaveLength(2);
  expect((await read(FORMATS['h.jsonl']!(lines), 'lines.edn')).events).toHaveLength(2);
  expect((await read(FORMATS['h.edn']!(lines), 'edn.jsonl')).events).toHaveLength(2);
});

test('text that was read where numbers were written stands for them', async () => {
  const register = [...call('write', 12), ...call('read', null, '12')];
  const set = [...call('add', 1), ...call('add', 2), ...call('read', null, ['2', '1'])];
  for (const [name, written] of Object.entries(FORMATS)) {
    expect((await read(written(register), name)).events.at(-1), name).toEqual(['read', undefined, 12]);
    expect((await read(written(set), name)).events.at(-1), name).toEqual(['read', undefined, [2, 1]]);
    const mixed = [...call('write', '12'), ...register];
    expect((await read(written(mixed), name)).events.at(-1), name).toEqual(['read', undefined, '12']);
  }
});

test('functions may have other names, and a cas that answers false has failed, which is reported', async () => {
  const names = async (...lines: readonly Line[]) => {
    const { history } = await read(FORMATS['h.jsonl']!(lines), 'h.jsonl');
    return history.fNames;
  };
  expect(await names(...call('SET', 1), ...call('GET', null, 1))).toEqual(['write', 'read']);
  expect(await names(...call('lock', null), ...call('unlock', null))).toEqual(['acquire', 'release']);
  expect(await names(...call('get', 'x'), ...call('put', ['x', 1]))).toEqual(['get', 'put']);
  expect(await names(...call('transferMoney', 1), ...call('read', null))).toEqual(['transferMoney', 'read']);
  const refused = [...call('write', 1), ...call('cas', [2, 3], false as never)];
  const { history, warnings } = await read(FORMATS['h.jsonl']!(refused), 'h.jsonl');
  expect(history.op(3)).toMatchObject({ type: 'fail', error: 'mismatch' });
  expect(warnings).toContain('each cas that returned false is treated as failed');
  const agreed = [...call('write', 1), ...call('cas', [1, 3], true as never)];
  expect((await read(FORMATS['h.jsonl']!(agreed), 'h.jsonl')).warnings).not.toContain('failed');
});

const by = (process: number, f: string, value: unknown): Line[] =>
  call(f, value).map(([, type, ...rest]) => [process, type, ...rest]);

test.each<[string, readonly Line[], readonly unknown[]]>([
  [
    'names that two clients call',
    [...by(0, 'lock', 'a'), ...by(1, 'lock', 'b'), ...by(0, 'unlock', 'a'), ...by(1, 'lock', 'a')],
    ['a', 'b', 'a', 'a'],
  ],
  [
    'names that one client calls again',
    [...by(0, 'lock', 'a'), ...by(0, 'unlock', 'a'), ...by(0, 'lock', 'b'), ...by(0, 'lock', 'a')],
    ['a', 'a', 'b', 'a'],
  ],
  [
    'a field',
    [...by(0, 'lock', { lock: 'a', owner: 'x' }), ...by(1, 'lock', { lock: 'b', owner: 'y' })],
    ['a', 'b'],
  ],
  [
    'an id for each call, which is no lock',
    [...by(0, 'lock', 'x1'), ...by(0, 'unlock', 'x2'), ...by(1, 'lock', 'x3'), ...by(1, 'unlock', 'x4')],
    [undefined, undefined, undefined, undefined],
  ],
])('locks are found in values in every format: %s', async (_, lines, keys) => {
  for (const [name, written] of Object.entries(FORMATS)) {
    const { history } = await read(written(lines), name);
    const calls = [...history].filter(({ type }) => type === 'invoke');
    expect(
      calls.map(({ key }) => key),
      name,
    ).toEqual(keys);
  }
});
