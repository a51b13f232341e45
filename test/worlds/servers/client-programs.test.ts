import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { programClient } from '../../../src/core/world/client-program.ts';
import { resultRulesOf } from '../../../src/run/worlds/result-rules.ts';
import { localClientPrograms } from '../../../src/worlds/local/client-programs.ts';
import { ClientPrograms } from '../../../src/worlds/servers/client-programs/client-programs.ts';
import { Protocol } from '../../../src/worlds/servers/client-programs/protocol.ts';

const nodes = [{ id: 'n1', number: 1, address: '127.0.0.1', data: '', home: '' }];
const READ = { f: 'read', value: null };

afterEach(() => void vi.restoreAllMocks());

interface FakeProcess {
  operations: object[];
  isKilled: boolean;
  print(text: string): void;
  log(text: string): void;
  exit(code: number): void;
}

/** Clients of fake processes, whose output the test writes. */
function setUp(shared: boolean, workload = 'register') {
  const processes: FakeProcess[] = [];
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  const programs = new ClientPrograms(
    (_, { onOutput, onExit }) => {
      const fake: FakeProcess = {
        operations: [],
        isKilled: false,
        print: (text) => onOutput('stdout', text),
        log: (text) => onOutput('stderr', text),
        exit: onExit,
      };
      processes.push(fake);
      return { write: (line) => fake.operations.push(JSON.parse(line)), kill: () => (fake.isKilled = true) };
    },
    resultRulesOf({ name: workload }),
  );
  const open = async () => {
    const client = programClient(['driver'], { shared })({ process: 0, nodes, programs });
    await client.open('n1');
    return client;
  };
  return { processes, open, clock };
}

test.each([false, true])('a late response completes no other operation (shared: %s)', async (shared) => {
  const { processes, open } = setUp(shared);
  const first = await open();
  void first.invoke(READ);
  await expect(first.close()).rejects.toThrow('never responded');
  const second = (await open()).invoke(READ);
  processes[0]!.print('{"id":1,"type":"ok","value":"late"}\n');
  processes.at(-1)!.print(`{${shared ? '"id":2,' : ''}"type":"ok","value":"own"}\n`);
  expect(await second).toEqual({ type: 'ok', value: 'own' });
  expect(processes.map(({ isKilled }) => isKilled)).toEqual(shared ? [false] : [true, false]);
  expect(processes.at(-1)!.operations.at(-1)).toMatchObject({
    client: 1,
    key: null,
    closed: shared ? [0] : [],
  });
});

test('a response may come in pieces, with a byte order mark, CRLF and unset fields', async () => {
  const { processes, open } = setUp(false);
  const result = (await open()).invoke(READ);
  for (const piece of ['\r\n\uFEFF{"type":"ok","id":null,', '"value":0,"error":"","node":null}\r', '\n'])
    processes[0]!.print(piece);
  expect(await result).toEqual({ type: 'ok', value: 0 });
});

test.each([
  ['Connected', 'write logs to standard error'],
  ["{'type': 'ok'}", 'invalid JSON'],
  ['{"id":1,"type":"OK"}', '"type" is not'],
  ['{"id":"1","type":"ok"}', '"id" is not a number'],
  ['{"id":1,"status":"ok"}', 'without the field "type"'],
  ['{"id":1,"type":"ok","result":0}', 'unknown field "result"'],
  ['{"id":1,"type":"ok","f":"read","value":null,"got":3}', 'unknown field "got"'],
  ['{"id":1,"type":"fail","reason":"busy"}', 'unknown field "reason"'],
  ['{"id":1,"type":"ok","value":1,"Node":"n1"}', 'unknown field "Node"'],
  ['{"id":1,"type":"fail","rejection":"busy"}', '"rejection" is not'],
  ['{"type":"ok"}', 'without the "id"'],
  ['{"id":2,"type":"ok"}', 'no pending operation'],
  ['{"id":1,"type":"ok","node":"leader"}', 'none of n1'],
])('the line %s is an error that quotes the last output', async (line, problem) => {
  const { processes, open } = setUp(true);
  const result = (await open()).invoke(READ);
  processes[0]!.log('warning: \u0007\n');
  processes[0]!.print(`${line}\n`);
  const { message } = await result.catch((error) => error);
  for (const part of [problem, line, 'warning']) expect(message).toContain(part);
  expect(message).not.toContain('\u0007');
});

test('an exit ends the sessions of busy and idle clients, and new clients get a new process', async () => {
  const { processes, open } = setUp(true);
  const idle = await open();
  const [, pending] = [idle.invoke(READ), (await open()).invoke(READ)];
  processes[0]!.print('{"id":1,"type":"ok"}\n');
  processes[0]!.log('panic: nil map\n');
  processes[0]!.exit(2);
  const info = { type: 'info', error: 'the client program exited with code 2: panic: nil map' };
  expect([await pending, await idle.invoke(READ)]).toEqual([info, info]);
  void (await open()).invoke(READ);
  expect(processes).toHaveLength(2);
});

test('a program that keeps exiting is started once a second', async () => {
  const { processes, open, clock } = setUp(false);
  for (let time = 0; time < 2_000; time += 10) {
    clock.mockReturnValue(time);
    void (await open()).invoke(READ);
    processes.at(-1)!.exit(1);
  }
  expect(processes).toHaveLength(4);
});

test('a shared process that is stuck is replaced', async () => {
  const { processes, open, clock } = setUp(true);
  const stuck = (await open()).invoke(READ);
  clock.mockReturnValue(31_000);
  await (await open()).invoke(READ);
  expect(await stuck).toEqual({ type: 'info', error: 'client-restarted' });
  void (await open()).invoke(READ);
  expect(processes.map(({ isKilled }) => isKilled)).toEqual([true, false]);
});

test('a command in one string, and an unknown option, are rejected', () => {
  expect(() => programClient('python3 driver.py' as never)).toThrow('array of strings');
  expect(() => programClient(['driver'], { share: true } as never)).toThrow(
    'unknown option share (did you mean "shared"?)',
  );
});

test('in real time, a program runs in its directory, and its exit is noticed although a child has its pipes', async () => {
  const { programs, killAll } = localClientPrograms({
    directory: import.meta.dirname,
    results: resultRulesOf({ name: 'register' }),
  });
  onTestFinished(killAll);
  const script = `
    require('child_process').spawn(process.execPath, ['-e', 'setInterval(() => {}, 1e3)'], { stdio: 'inherit' });
    process.stdin.on('data', (line) => JSON.parse(line).id === 2 ? process.exit(3) : console.log(JSON.stringify({ type: 'ok', value: process.cwd() })));`;
  const client = programClient([process.execPath, '-e', script])({ process: 0, nodes, programs });
  await client.open('n1');
  expect(await client.invoke(READ)).toEqual({ type: 'ok', value: import.meta.dirname });
  expect(await client.invoke(READ)).toEqual({ type: 'info', error: expect.stringContaining('code 3') });
});

test.each([
  ['register', 'read', null, '', 'ok'],
  ['register', 'read', null, ',"value":null,"took":3', 'ok'],
  ['register', 'read', null, ',"took":3', 'ok'],
  ['register', 'read', null, ',"f":"read","value":null,"took":3', 'ok'],
  ['register', 'read', null, ',"value":null,"data":3', 'unknown field "data"'],
  ['register', 'write', 1, ',"f":"write","process":0,"closed":[],"revision":7', 'ok'],
  ['append', 'txn', [['append', 'x', 1]], '', 'ok'],
  ['append', 'txn', [['r', 'x', null]], '', 'without the field "value"'],
  ['echo', 'echo', 'hello', '', 'without the field "value"'],
  ['unique-ids', 'generate', null, '', 'without the field "value"'],
])('%s: a success of %s(%j) with the fields [%s] is %s', async (workload, f, value, fields, expected) => {
  const { processes, open } = setUp(false, workload);
  const result = (await open()).invoke({ f, value });
  processes[0]!.print(`{"type":"ok"${fields}}\n`);
  if (expected === 'ok') expect((await result).type).toBe('ok');
  else await expect(result).rejects.toThrow(expected);
});

test('a client program can declare its error as a rejection', () => {
  const completion = { type: 'fail', error: 'stale', rejection: 'condition' };
  const protocol = new Protocol(resultRulesOf({ name: 'register' }));
  expect(protocol.parse(JSON.stringify(completion), [])).toMatchObject({ completion });
});

test.each([
  ['"code":"mismatch"', 'code'],
  ['"mismatch":true', 'mismatch'],
  ['"code":"mismatch","error":"mismatch"', undefined],
  ['"code":"busy"', undefined],
])('a failed cas with %s has the misplaced field %s', (fields, name) => {
  const protocol = new Protocol(resultRulesOf({ name: 'register' }));
  const response = protocol.parse(`{"type":"fail",${fields}}`, []) as never;
  expect(protocol.validate(response, { f: 'cas', value: [1, 2] })).toBe(
    name && `with the unknown field "${name}" (did you mean "error"?)`,
  );
});

test('a count may be omitted if it is 0, and closing the client reports that', async () => {
  const { processes, open } = setUp(false, 'counter');
  const client = await open();
  const result = client.invoke(READ);
  processes[0]!.print('{"type":"ok"}\n');
  expect(await result).toEqual({ type: 'ok' });
  await expect(client.close()).rejects.toThrow('omitted the field "value" from a response to read');
});

test('a misnamed token is an error only if sessions move', () => {
  const problemWith = (...guarantees: string[]) => {
    const protocol = new Protocol(resultRulesOf({ name: 'register' }, guarantees));
    return protocol.validate(protocol.parse('{"type":"ok","value":1,"Session":7}', []) as never, {
      f: 'read',
      value: null,
    });
  };
  expect(problemWith()).toBeUndefined();
  expect(problemWith('sessions-across-nodes')).toContain('did you mean "session"');
});

test('a large integer is recorded as text, and returns to the program as a number', () => {
  const protocol = new Protocol(resultRulesOf({ name: 'lock' }));
  const token = '9007199254740993';
  expect(protocol.parse(`{"type":"ok","value":{"token":${token},"lease":5}}`, [])).toMatchObject({
    completion: { value: { token, lease: 5 } },
  });
  expect(protocol.format({ f: 'release', value: token })).toBe(`{"f":"release","value":${token}}\n`);
});
