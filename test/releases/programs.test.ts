import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { momus } from '../cli/momus.ts';
import { temporaryFolder } from '../histories/temporary.ts';
import * as first from './programs/0.1.0.ts';
import * as second from './programs/0.2.0.ts';
import * as third from './programs/0.2.0-7107256.ts';
import * as fourth from './programs/0.3.0.ts';
import * as fifth from './programs/0.4.0.ts';
import * as sixth from './programs/0.5.0.ts';
import * as seventh from './programs/0.6.0.ts';
import * as eighth from './programs/0.7.0.ts';
import * as ninth from './programs/0.8.0.ts';

// Each release has a program that uses its functions with their arguments, and a list of its exports. The type check compiles both.

const temporary = temporaryFolder();

test('a program for 0.1.0 simulates a world of its own, and its listeners hear it', async () => {
  const { steps, sent, events, history, trace, counts } = await first.ownWorld();
  expect(steps).toContain('1ms n1 timer greet');
  expect(sent[0]).toEqual([1, 'n2', 0, 206_790]);
  expect(events).toHaveLength(history.length);
  expect(trace[0]).toEqual({ time: 1e6, node: 'n1', event: { timer: 'greet' } });
  expect(counts).toMatchObject({ events: 166, sent: 38 });
});

test('a program for 0.1.0 runs a spec with the same outcome as then', async () => {
  const { heard, ...outcome } = await first.ownSpec();
  expect(outcome).toMatchObject({
    valid: true,
    first: 'linearizable',
    print: '077b7de53cc801fb',
    events: 412,
  });
  expect(heard).toMatchObject({ events: 412, sent: 1466 });
  expect(heard.steps).toBeGreaterThan(1_000);
});

test('a program for 0.1.0 writes, reads and checks histories, and uses generators by themselves', async () => {
  expect(await first.ownHistory(temporary('.'))).toEqual({
    prints: Array(3).fill('37118c81f7cfcf66'),
    valid: [false, true],
    together: true,
    taken: ['linearizable'],
    keys: ['x'],
    known: [true, 'partition', 'register'],
  });
  expect(first.ownGenerators()).toEqual({
    ops: ['invoke', 'invoke', 'ok', 'ok'],
    members: 1,
    refused: expect.stringContaining('unknown system "no-such-system"'),
  });
});

test('a program for 0.2.0 hears what happens, with the same outcome as then', async () => {
  const { heard, ...outcome } = await second.ownSpec();
  expect(outcome).toEqual({ valid: true, fingerprint: '07ebe696a88cb8a0' });
  expect(heard).toEqual(expect.arrayContaining(['received', 'sent', 'started', 'state']));
  expect(second.ownCrash().map(({ valid }) => valid)).toEqual([false, 'unknown']);
});

test('a program for 7107256 runs a spec under faults with the same outcome as then', async () => {
  expect(await third.ownSpec()).toEqual({
    valid: [true, true],
    fingerprint: '62280f50b32aaea7',
    events: 428,
  });
});

test('a program for 0.3.0 runs a spec under disk faults with the same outcome as then', async () => {
  expect(await fourth.ownSpec()).toEqual({
    valid: [true, true],
    fingerprint: '048546ac34a17ccb',
    events: 183,
  });
});

test('a program for 0.4.0 runs a spec under disk faults, and declares a compatible server', async () => {
  expect(await fifth.ownSpec()).toEqual({
    valid: true,
    fingerprint: '048546ac34a17ccb',
    compared: ['result', 'operation'],
  });
  expect(Object.keys(fifth.SERVER.serves)).toContain('register');
});

test('a program for 0.5.0 runs a spec under packet faults with the same outcome as then', async () => {
  expect(await sixth.ownSpec()).toEqual({ valid: true, fingerprint: '9ada54aed3b15804' });
});

test.each([
  ['raft', 'membership', 'c85353435987b5df'],
  ['eventual-kv', 'partition', 'fdf377bec68de3da'],
])(
  'a program for 0.6.0 runs %s under %s with the same outcome as then',
  async (system, nemesis, fingerprint) => {
    expect(await seventh.ownSpec(system, nemesis)).toEqual({ valid: true, fingerprint });
  },
);

test('a program for 0.7.0 runs Raft under churn with the same outcome as then', async () => {
  expect(await eighth.ownSpec()).toEqual({ valid: true, fingerprint: 'd18ae48f35b86200' });
});

test('a program for 0.8.0 declares roles, and changes the quorums of Raft with the same outcome as then', async () => {
  expect(ninth.hasRoles()).toBe(true);
  expect(await ninth.ownSpec()).toEqual({ valid: true, fingerprint: '43ced586b5248b77' });
});

describe.each(['0.1.0', '0.2.0', '0.2.0-7107256', '0.3.0', '0.4.0', '0.5.0', '0.6.0', '0.7.0', '0.8.0'])(
  'what %s offered',
  (release) => {
    test('is still exported', async () => {
      const exported = await import(`./programs/exports-${release}.ts`);
      expect(Object.entries(exported).filter(([, value]) => value === undefined)).toEqual([]);
    });

    test('is still taken by the commands: each with its flags', async () => {
      const file = new URL(`programs/flags-${release}.json`, import.meta.url);
      const flags: Record<string, string[]> = JSON.parse(readFileSync(file, 'utf8'));
      for (const [command, known] of Object.entries(flags)) {
        const { out } = await momus(...command.split(' '), '--help');
        expect({ command, gone: known.filter((flag) => !flagsIn(out).includes(flag)) }).toEqual({
          command,
          gone: [],
        });
      }
    });
  },
);

/** `--seed <>`, `--report []`, `--json`: the flags in the help of a command, with what follows them. */
function flagsIn(help: string): string[] {
  return [...help.matchAll(/^ {2}(?:-\w, )?(--[\w-]+)(?: ([<[])[^>\]]+([>\]]))?/gm)].map(
    ([, name, open, close]) => (open === undefined ? name! : `${name} ${open}${close}`),
  );
}
