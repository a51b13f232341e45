// @module-tag slow
import { beforeAll, expect, test } from 'vitest';
import type { History } from '../../../histories/history.ts';
import { type ResolvedSpec, resolveSpec } from '../../../src/core/spec/resolve.ts';
import { SECOND } from '../../../src/core/world/nanos.ts';
import { enterPast, type PastListener } from '../../../src/debug/at/enter-past.ts';
import type { PastTask } from '../../../src/debug/at/messages.ts';
import { runSpec } from '../../../src/run/perform/run-spec.ts';
import { registryWith } from '../../../src/run/user-files/registry-with.ts';

const AT = 2 * SECOND;

let resolved: ResolvedSpec;
let recorded: History;

beforeAll(async () => {
  const spec = { system: 'examples/service/shop.test.mjs' };
  const registry = await registryWith(spec);
  resolved = resolveSpec({ ...spec, seed: 1 }, registry);
  recorded = (await runSpec(resolved)).history;
});

/** Gives all that is said, and the end. `lines`: what is typed. */
async function enter(
  task: PastTask,
  { at = AT, spec = resolved, history = recorded, lines = [] as string[] } = {},
) {
  const heard = { differs: false, notes: [] as string[], output: '' };
  const typed = [...lines];
  const listener: PastListener = {
    onReached(difference) {
      heard.differs = difference !== undefined;
    },
    onNote: (text) => heard.notes.push(text),
    onOutput(_, text) {
      heard.output += text;
    },
    onInput: async () => typed.shift() ?? null,
  };
  const end = await enterPast(spec, { at, task, recorded: history }, listener);
  return { ...heard, ...end };
}

test('a command runs on a host as it was, with the exit code of its own', async () => {
  const asked = 'curl -s -X POST "http://localhost:3000/?seat=1&buyer=me"; exit 7';
  expect(await enter({ command: ['sh', '-c', asked] })).toMatchObject({
    differs: false,
    host: 'shop',
    output: 'taken',
    exitCode: 7,
  });
});

test('a shell gets what is typed, and time passes only while it works', async () => {
  const lines = ['cd /tmp\n', 'date +%T.%N\n', 'pwd\n'];
  const { output, took } = await enter({ command: ['sh'] }, { lines });
  expect(output).toMatch(/^09:00:02\.0\d+\n\/tmp\n$/);
  expect(took).toBeLessThan(SECOND / 10);
});

test('an expression reaches all variables of a Node program, and may await something', async () => {
  const expression = '[buyers.size > 10, (await fetch("http://shop:3000/?seat=1")).status]';
  expect(await enter({ expression })).toMatchObject({ differs: false, output: '[ true, 200 ]\n' });
  expect(await enter({ expression: 'text' })).toMatchObject({
    output: 'ReferenceError: text is not defined\n',
    exitCode: 1,
  });
});

test('a run that is not the stored one is reported', async () => {
  const { history } = await runSpec({ ...resolved, spec: { ...resolved.spec, seed: 2 } } as ResolvedSpec);
  expect(await enter({ command: ['true'] }, { history })).toMatchObject({ differs: true, exitCode: 0 });
});

test('a moment after the end, and a host that is not there, are refused', async () => {
  await expect(enter({ command: ['true'] }, { at: 900 * SECOND })).rejects.toThrow('ended before');
  await expect(enter({ command: ['true'], host: 'shp' })).rejects.toThrow('shp does not exist');
});

test('the nodes of an algorithm show their state', async () => {
  const raft = { system: 'raft', seed: 1, timeLimit: 4 * SECOND };
  const spec = resolveSpec(raft, await registryWith(raft));
  const { history } = await runSpec(spec);
  const { output } = await enter({}, { spec, history });
  const states = Object.values(JSON.parse(output)) as { runs: unknown; state: { term: number } }[];
  expect(states).toHaveLength(5);
  expect(states.some(({ state }) => state !== null)).toBe(true);
  expect(states.every(({ state }) => state === null || state.term > 0)).toBe(true);
  const asked = { host: 'n1', expression: 'disk.list().join()' };
  expect(await enter(asked, { spec, history })).toMatchObject({
    differs: false,
    output: 'log,snapshot\n',
  });
  const lines = ['program\n', 'disk.list().length\n'];
  expect(await enter({ host: 'n1', expression: true }, { at: 0, spec, history, lines })).toMatchObject({
    output: 'null\n0\n',
    took: 0,
  });
});

test('a simulated server runs Node.js commands, and says why it cannot run another program', async () => {
  const counters = { system: 'examples/compare/counters.mjs', seed: 1, timeLimit: 3 * SECOND };
  const options = { at: SECOND, spec: resolveSpec(counters, await registryWith(counters)) };
  expect(await enter({ host: 'n1', command: ['ls'] }, options)).toMatchObject({
    notes: [expect.stringMatching(/^cannot run "ls": .* only Node.js scripts; use node -e/)],
    exitCode: 127,
  });
  expect(await enter({ host: 'n1', command: ['node', '-e', 'console.log(7)'] }, options)).toMatchObject({
    output: '7\n',
  });
});
