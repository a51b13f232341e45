import { expect, test } from 'vitest';
import type { History } from '../../../histories/history.ts';
import { parseNemeses } from '../../../src/core/spec/nemesis-text.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import type { SpecInput } from '../../../src/core/spec/schema.ts';
import { runSpec } from '../../../src/run/perform/run-spec.ts';
import { scriptOf } from '../../../src/run/perform/script-of.ts';
import { registry } from '../../../src/run/registry.ts';
import { EarlyResponses } from '../../../src/worlds/sim/faults/early-responses.ts';
import { isAimedAt, type MachineEvent } from '../../../src/worlds/sim/faults/machine-events.ts';

const RAFT = { system: 'raft', nodes: 1, concurrency: 1, rate: 20, timeLimit: 3e9, recovery: 0, seed: 1 };

const run = (nemesis: string, more: SpecInput = {}) =>
  runSpec(
    resolveSpec({ ...RAFT, nemeses: parseNemeses(nemesis), ...more, system: 'raft', seed: 1 }, registry),
  );

const eventsOf = (history: History) => Array.from({ length: history.length }, (_, i) => history.op(i));

/** For each kill, whether the operation under way was acknowledged at once, without a retry. */
function acknowledgedIn(history: History): boolean[] {
  const events = eventsOf(history);
  return events
    .filter(({ f, value }) => f === 'process/kill' && value === 'killed')
    .map(({ index, time }) =>
      events.some(
        (op) => op.index > index && op.time < time + 5e6 && op.type !== 'info' && op.type !== 'invoke',
      ),
    );
}

const PACE = 'interval=800ms,duration=10ms,targets=one';

test('a kill just after a response lets the response arrive, and one just before it does not', async () => {
  const after = acknowledgedIn((await run(`kill:on=response,${PACE}`)).history);
  const before = acknowledgedIn((await run(`kill:on=before-response,${PACE}`)).history);
  // A node that is not the leader yet responds with a redirect.
  expect(after).toContain(true);
  expect(new Set(before)).toEqual(new Set([false]));
});

test('a power loss during a sync finds unsynced changes, and one just after it finds none', async () => {
  const unsynced = async (on: string) =>
    eventsOf((await run(`disk:kinds=lose-unsynced,on=${on},${PACE}`)).history)
      .filter(({ f, type }) => f === 'disk/lose-unsynced' && type === 'info')
      .map(({ value }) => (value as { unsynced: number }).unsynced > 0);
  expect(new Set(await unsynced('before-sync'))).toEqual(new Set([true]));
  expect(new Set(await unsynced('after-sync'))).toEqual(new Set([false]));
});

test('a rename is an event of its own, and also a change of a file', () => {
  const [rename, create] = [
    { call: 'rename', file: 'epoch.tmp', to: 'epoch' },
    { call: 'create', file: 'epoch.tmp' },
  ] as const;
  expect([isAimedAt('rename', rename), isAimedAt('write', rename)]).toEqual([true, true]);
  expect(isAimedAt('rename', create)).toBe(false);
});

test('aimed faults strike at the same moments as a script', async () => {
  const { history, outcome } = await run(`pause:on=after-sync,${PACE}`);
  const { faults } = scriptOf(history, outcome.spec);
  expect(faults[0]).toMatchObject({ kind: 'process/pause', on: 'after-sync' });
  expect((await run('none', { script: { faults } } as SpecInput)).outcome.fingerprint).toBe(
    outcome.fingerprint,
  );
});

test('kill aims some faults by default, but not with on=time', async () => {
  const aimed = async (nemesis: string) => {
    const { history, outcome } = await run(`${nemesis}interval=100ms,duration=10ms`);
    const kills = scriptOf(history, outcome.spec).faults.filter(({ kind }) => kind === 'process/kill');
    return new Set(kills.map(({ on }) => on !== undefined));
  };
  expect(await aimed('kill:')).toEqual(new Set([true, false]));
  expect(await aimed('kill:on=time,')).toEqual(new Set([false]));
});

test('an unknown event, and any event in real time, is rejected before the run', () => {
  expect(() => run('kill:on=respones')).toThrow('did you mean');
  expect(() => run('kill:on=response', { world: 'linux' })).toThrow('only in virtual time');
});

test('the failure of an actor that responds before its sync names the file and the request', async () => {
  const { outcome } = await run(`disk:kinds=lose-unsynced,on=response,${PACE}`, {
    bugs: ['log-not-fsynced'],
  });
  const notes = outcome.verdicts.flatMap(({ notes = [] }) => notes);
  expect(notes).toContainEqual(
    expect.stringMatching(/^hint: n1 responded to \{.* before its write to \S+ was synced/),
  );
});

const request = (id: number): MachineEvent => ({
  call: 'request',
  id,
  content: Buffer.from(`SET k${id}\r\n`),
});
const response = (id: number, text = '+OK\r\n'): MachineEvent => ({
  call: 'response',
  id,
  isFirst: true,
  content: Buffer.from(text, 'latin1'),
});
const WRITE = { call: 'write', file: 'log', at: 0, bytes: new Uint8Array(1) } as const;
const SYNCED = { call: 'synced', file: 'log', failed: false } as const;
const LOST = { call: 'lost', file: 'log', ranges: [[0, 1]] } as const;

test.each<[string, MachineEvent[], number]>([
  ['a response before the sync', [request(1), WRITE, response(1), LOST], 1],
  ['an HTTP success', [request(1), WRITE, response(1, 'HTTP/1.1 204 No Content'), LOST], 1],
  ['an HTTP error', [request(1), WRITE, response(1, 'HTTP/1.1 500 Internal'), response(1, 'body'), LOST], 0],
  ['an error of Redis', [request(1), WRITE, response(1, '-MISCONF Errors writing'), LOST], 0],
  ['an error of PostgreSQL', [request(1), WRITE, response(1, 'E\0\0\0\x50SPANIC\0'), LOST], 0],
  ['an error of MySQL', [request(1), WRITE, response(1, '\x30\0\0\x01\xff\x06\x04#HY000'), LOST], 0],
  [
    'an error of an actor',
    [request(1), WRITE, { call: 'response', id: 1, isFirst: true, content: { type: 'fail' } }, LOST],
    0,
  ],
  ['a failed sync', [request(1), WRITE, { ...SYNCED, failed: true }, response(1), LOST], 1],
  ['a response after the sync', [request(1), WRITE, SYNCED, response(1), request(2), WRITE, LOST], 0],
  ['a late sync', [request(1), WRITE, response(1), SYNCED, request(2), WRITE, LOST], 0],
  ['the response to another request', [request(1), request(2), WRITE, response(1), LOST], 0],
  ['the loss of another file', [request(1), WRITE, response(1), { ...LOST, file: 'other' }], 0],
])('hints after %s', (_, events, count) => {
  const hints: string[] = [];
  const responses = new EarlyResponses('db', (_, hint) => hints.push(hint));
  for (const event of events) responses.observe(event, 0);
  expect(hints).toEqual(Array(count).fill(expect.stringContaining('"SET k1"')));
});
