// @module-tag slow

import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { SpecInput } from '../../src/core/spec/schema.ts';
import { keepProjects } from '../worlds/node/project.ts';
import { keyValueSystem } from '../worlds/node/servers/key-value.ts';
import { runServers } from '../worlds/node/servers/run-servers.ts';

keepProjects();

/** The operations of a correct store. `isOut()` is true during the outage. */
const STORES = {
  register: `(isOut() ? { type: 'fail', error: 'no-leader' } : f === 'read' ? { type: 'ok', value: state[key] ?? null } : (state[key] = value, { type: 'ok' }))`,
  queue: `(f === 'enqueue' ? (list.push(value), { type: 'ok' }) : list.length === 0 ? { type: 'fail', error: 'empty' }
    : isOut() && (state.extra = !state.extra && !state.done, state.done = true, !state.extra) ? { type: 'fail', error: 'none-ready' } : { type: 'ok', value: list.shift() })`,
  kafka: `(f === 'assign' ? { type: 'ok' } : f === 'send' ? { type: 'ok', value: [['send', value[0][1], [(state[value[0][1]] ??= []).push(value[0][2]) - 1, value[0][2]]]] }
    : { type: 'ok', value: [['poll', Object.fromEntries(Object.entries(value[0][1]).map(([log, from]) =>
        [log, isOut() ? [] : (state[log] ?? []).map((message, offset) => [offset, message]).slice(from)]))]] })`,
} as const;

const SERVES = `serves: { register: ['read', 'write'], queue: ['enqueue', 'dequeue'], kafka: ['assign', 'send', 'poll'] },`;

/** Runs a store, kept in its clients' process, that has an outage of this many seconds from the first second on. */
async function run(workload: keyof typeof STORES, outage: number, input: Pick<SpecInput, 'script'> = {}) {
  const more = `newClient: () => ({ async open() {}, invoke: async ({ f, key, value }) => ${STORES[workload]}, async close() {} }),`;
  const system = keyValueSystem({ more });
  const prelude = `const [state, list] = [{}, []]; let began;
    const isOut = () => { const time = (Date.now() - (began ??= Date.now())) / 1e3; return time > 1 && time < 1 + ${outage}; };`;
  const source = readFileSync(system, 'utf8')
    .replace(/serves: .*/, SERVES)
    .replace("['linearizable']", '[]');
  writeFileSync(system, prelude + source);
  const workloadParameters = workload === 'queue' ? { enqueues: 0.8 } : {};
  const { outcome, found } = await runServers(system, '', {
    workload,
    workloadParameters,
    rate: 20,
    timeLimit: 2e9,
    recovery: 0,
    ...input,
  });
  return { valid: outcome.valid, found: [...new Set(found)], seconds: outcome.counts.nanos! / 1e9 };
}

test.each([
  ['register', 'never-recovered'],
  ['queue', 'never-delivered'],
  ['kafka', 'lost-write'],
] as const)('an outage of a %s is %s, unless it ends within two minutes', async (workload, kind) => {
  expect(await run(workload, Number.POSITIVE_INFINITY)).toMatchObject({ valid: false, found: [kind] });
  expect(await run(workload, 100)).toMatchObject({ valid: true, found: [] });
});

test('a log that is a few seconds late is not awaited for the whole bound', async () => {
  const { valid, seconds } = await run('kafka', 10);
  expect(valid).toBe(true);
  expect(seconds).toBeGreaterThan(11);
  expect(seconds).toBeLessThan(40);
});

test('a disk error does not excuse an outage that outlasts a restart', async () => {
  const faults = [{ at: 0.5e9, kind: 'disk/enospc', node: 'n1' }] as const;
  expect(await run('register', Number.POSITIVE_INFINITY, { script: { faults } })).toMatchObject({
    valid: false,
    found: ['never-recovered'],
  });
});
