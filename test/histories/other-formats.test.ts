import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readHistory } from '../../histories/read.ts';
import { temporaryFolder } from './temporary.ts';

const path = temporaryFolder();

async function read(text: string, name = 'history.txt') {
  writeFileSync(path(name), text);
  const { format, history, warnings } = await readHistory(path(name));
  const events = Array.from(history, ({ process, type, f, key, value, error }) => {
    const end = [...(key === undefined ? [] : [key]), value, ...(error === undefined ? [] : [error])];
    return [process, type, f, ...end];
  });
  return { format, events, warnings: warnings.map(({ message }) => message) };
}

async function problem(text: string): Promise<string> {
  const error: unknown = await read(text).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(Error);
  return (error as Error).message.replaceAll(path('/'), '');
}

test("Jepsen's history.txt", async () => {
  const text = '0\t:invoke\t:cas\t[0 4]\n:nemesis\t:info\t:start\tnil\n0\t:info\t:cas\t[0 4]\t:timeout\n';
  expect(await read(text)).toMatchObject({
    format: 'etcd-log',
    events: [
      [0, 'invoke', 'cas', [0, 4]],
      ['nemesis', 'invoke', 'start', null],
      [0, 'info', 'cas', [0, 4], 'timeout'],
    ],
  });
});

test("Maelstrom's console log, with what else it says, behind a prefix, and with keys", async () => {
  const text = `$ ./maelstrom test -w lin-kv
maelstrom-1  | INFO [2021-02-08 11:17:57,728] jepsen test runner - jepsen.core Relative time begins now
maelstrom-1  | INFO [2021-02-08 11:17:57,842] jepsen worker 0 - jepsen.util 0\t:invoke\t:read\t[0 nil]
maelstrom-1  | WARN [2021-02-08 11:18:02,855] jepsen worker 0 - jepsen.generator.interpreter Process 0 crashed
maelstrom-1  | INFO [2021-02-08 11:17:57,850] jepsen worker 0 - jepsen.util 0\t:ok\t:read\t[0 3]
`;
  const { format, events, warnings } = await read(text);
  expect(format).toBe('etcd-log');
  expect(events).toEqual([
    [0, 'invoke', 'read', 0, null],
    [0, 'ok', 'read', 0, 3],
  ]);
  expect(warnings).toContain('values look like independent tuples [key value] and are read as such');
});

test("elle-cli's list of JSON events", async () => {
  const text = `[{"type":"invoke","f":"txn","value":[["w","x",2]],"process":0,"index":0},
    {"type": "ok", "f": "txn",
     "value": [["w", "x", 9007199254740993]], "process": 0, "index": 1}]\n`;
  expect(await read(text, 'history.json')).toMatchObject({
    format: 'json',
    events: [
      [0, 'invoke', 'txn', [['w', 'x', 2]]],
      [0, 'ok', 'txn', [['w', 'x', '9007199254740993']]],
    ],
  });
  const without = '[{"type":"ok","value":[["append","x",1]],"process":3}]';
  expect((await read(without)).events).toEqual([[3, 'ok', 'txn', [['append', 'x', 1]]]]);
  expect((await read(text.slice(0, -30))).warnings.join()).toContain('its truncated end was left out');
  expect(await problem(`${text}[]`)).toContain('history.txt:3: the list of events ends here');
  expect(await problem('[{"type":"ok"},\n\n{"type":"ok"}]')).toContain('history.txt:1: "f" must be');
});

test("Elle's examples, which leave out :f and :process", async () => {
  const turns = `{:index 0 :type :invoke, :value [[:append 255 8] [:r 253 nil]]}
    {:index 1 :type :ok, :value [[:append 255 8] [:r 253 [1 3]]]}`;
  const { events, warnings } = await read(turns);
  expect(events[1]).toEqual([
    0,
    'ok',
    'txn',
    [
      ['append', 255, 8],
      ['r', 253, [1, 3]],
    ],
  ]);
  expect(warnings).toContain(
    'operations have no process; alternating invocations and completions are assigned to one process',
  );
  const alone = '[{:type :ok :value [[:w :x 1]]} {:type :ok :value [[:r :x 1]]}]';
  expect((await read(alone)).events.map(([process]) => process)).toEqual([1, 2]);
  expect(await problem(`${turns} {:type :invoke :value [[:r 1 nil]]} {:type :invoke :value []}`)).toContain(
    '"process" must be',
  );
});

const WRITE_SKEW = [
  [
    0,
    'ok',
    'txn',
    [
      ['w', 0, 1],
      ['w', 1, 2],
    ],
  ],
  [
    0,
    'ok',
    'txn',
    [
      ['r', 1, 2],
      ['w', 0, 3],
    ],
  ],
  [
    1,
    'ok',
    'txn',
    [
      ['r', 0, 1],
      ['w', 1, 4],
      ['r', 2, null],
    ],
  ],
  [1, 'fail', 'txn', [['w', 0, 5]]],
];

test.each([
  [
    'plume',
    'w(0,1,0,0)\nw(1,2,0,0)\nr(1,2,0,1)\nw(0,3,0,1)\nr(0,1,1,2)\nw(1,4,1,2)\nr(2,0,1,2)\nw(0,5,1,-1)\n',
  ],
  [
    'dbcop',
    `[[{"events":[{"Write":{"variable":0,"version":1}},{"Write":{"variable":1,"version":2}}],"committed":true},
       {"events":[{"Read":{"variable":1,"version":2}},["w",0,3]],"committed":true}],
      [{"events":[["r",0,1],["w",1,4],{"Read":{"variable":2,"version":null}}],"committed":true},
       {"events":[["w",0,5]],"committed":false}]]`,
  ],
  [
    'dbcop',
    `{"params":{"id":0},"info":"generated","data":[[
      {"events":[{"write":true,"variable":0,"value":1,"success":true},{"write":true,"variable":1,"value":2,"success":true}],"success":true},
      {"events":[{"write":false,"variable":1,"value":2,"success":true},{"write":true,"variable":0,"value":3,"success":true}],"success":true}],[
      {"events":[{"write":false,"variable":0,"value":1,"success":true},{"write":true,"variable":1,"value":4,"success":true},{"write":false,"variable":2,"value":0,"success":true}],"success":true},
      {"events":[{"write":true,"variable":0,"value":5,"success":false}],"success":false}]]}`,
  ],
])('transactions in sessions, as %s has them', async (format, text) => {
  expect(await read(text, 'history')).toMatchObject({ format, events: WRITE_SKEW });
});

test("AWDIT's test histories and dbcop's text", async () => {
  expect(await read('w 0 0\nw 1 1\n=====\nr 0 0\n-----\nr 1 1')).toMatchObject({
    format: 'awdit',
    events: [
      [
        0,
        'ok',
        'txn',
        [
          ['w', 0, 0],
          ['w', 1, 1],
        ],
      ],
      [1, 'ok', 'txn', [['r', 0, 0]]],
      [1, 'ok', 'txn', [['r', 1, 1]]],
    ],
  });
  expect(await read('// first\n[x:=1 y:=2] [y==2]!\n---\n[z==?]\n')).toMatchObject({
    format: 'dbcop-text',
    events: [
      [
        0,
        'ok',
        'txn',
        [
          ['w', 'x', 1],
          ['w', 'y', 2],
        ],
      ],
      [0, 'fail', 'txn', [['r', 'y', 2]]],
      [1, 'ok', 'txn', [['r', 'z', null]]],
    ],
  });
});

test('where a guess was wrong, it is named with the flag that says otherwise', async () => {
  expect(await problem('w(0,1,0,0)\nw(0;1,0,0)\n')).toBe(
    'history.txt:2: expected r(key,value,session,transaction) or w(...): w(0;1,0,0) (its content looks like plume; ' +
      'if it is another format, specify it with --format)',
  );
});
