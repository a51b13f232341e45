// @module-tag slow
import { expect, test } from 'vitest';
import type { Op } from '../../../histories/op.ts';
import { parseNemeses } from '../../../src/core/spec/nemesis-text.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { runSpec } from '../../../src/run/perform/run-spec.ts';
import { registry } from '../../../src/run/registry.ts';
import { ETCD, REDIS, TRACING } from '../../suite/requirements.ts';
import { keepProjects } from '../node/project.ts';
import { keyValueSystem } from '../node/servers/key-value.ts';
import { runServers } from '../node/servers/run-servers.ts';

keepProjects();

const SERVERS = new URL('../../../dist/src/systems/servers/toolkit.js', import.meta.url);

const TRAFFIC = 'maintenance:kinds=traffic,interval=200ms';

/** The request `note` writes a key that the workload never uses. */
const system = (onWrite = '', response = 'null') =>
  keyValueSystem({
    onWrite,
    imports: `import { backgroundTraffic } from '${SERVERS}';`,
    more: `maintenance: {
      compact: { about: '', async run() {} },
      requests: backgroundTraffic({
        api: { commands: ['note'], *requests({ random }) { for (;;) yield { command: 'note', id: random.uint32() }; } },
        newClient: ({ nodes: [{ address }] }) => ({
          async open() {},
          invoke: ({ value }) => fetch('http://' + address + ':8080/note', { method: 'PUT', body: 'x' + value.id }).then(() => ({ type: 'ok', value: ${response} })),
          async close() {},
        }),
      }),
    },`,
  });

const finished = (events: readonly Op[], f = 'maintenance/done') =>
  events.filter((op) => op.f === f).map(({ value }) => value as { operation: string; reason: string });

test('traffic runs only as its own kind of maintenance', async () => {
  for (const [nemesis, operation] of [
    [TRAFFIC, 'requests'],
    ['maintenance:kinds=operation,interval=200ms', 'compact'],
  ] as const) {
    const { outcome, noticed } = await runServers(system(), nemesis, { rate: 5 });
    expect(outcome.valid).toBe(true);
    expect([...new Set(finished(noticed).map((value) => value.operation))]).toEqual([operation]);
  }
});

test('a crash counts, and the history names the request', async () => {
  const crashing = system('if (value[0] === "x") throw new Error("unlucky")');
  const { found, noticed } = await runServers(crashing, TRAFFIC, { timeLimit: 1e9, rate: 5 });
  expect(found).toContain('crashed');
  expect(finished(noticed, 'maintenance/failed')[0]!.reason).toContain('in the request {"command":"note",');
});

test('traffic that a kill cuts short has still been tested', async () => {
  const nemeses = `${TRAFFIC},kill:interval=300ms,duration=50ms,spread=1`;
  const { outcome, noticed } = await runServers(system(), nemeses, { timeLimit: 1e9, rate: 20 });
  expect(finished(noticed, 'maintenance/failed')).toContainEqual(
    expect.objectContaining({ isPartial: true }),
  );
  expect(outcome.verdicts.flatMap(({ reached }) => Object.values(reached ?? {}))).toEqual([true]);
});

test('traffic that the server always rejects has not succeeded', async () => {
  const { noticed } = await runServers(system('', "{ error: 'no' }"), TRAFFIC, { timeLimit: 1e9, rate: 5 });
  expect(finished(noticed)).toEqual([]);
  expect(finished(noticed, 'maintenance/failed')[0]!.reason).toContain('rejected every request');
});

test.each([
  ['a completion', "({ type: 'fail', error: 'XX001: bad page' })"],
  ['a rejection', "({ type: 'ok', value: { _error: 'malformed or corrupt message' } })"],
  ['the code of an exception', "Promise.reject(Object.assign(new Error('bad page'), { code: 'XX001' }))"],
])('an internal error in %s fails the run, whatever the other clients get', async (_, internal) => {
  const corrupt = keyValueSystem({
    imports: `import { backgroundTraffic } from '${SERVERS}';`,
    more: `maintenance: {
      requests: backgroundTraffic({
        api: { commands: ['note'], *requests() { for (;;) yield { command: 'note' }; } },
        newClient: ({ process }) => ({
          async open() {},
          invoke: async () => [() => ({ type: 'info', error: 'timeout' }), () => new Promise(() => {}), () => ${internal}][process](),
          async close() {},
        }),
      }),
    },`,
  });
  const { found } = await runServers(corrupt, TRAFFIC, { timeLimit: 1e9, rate: 5 });
  expect(found).toEqual(['internal-error']);
});

test('any maintenance operation fails the run with the code of an internal error', async () => {
  const more = `maintenance: {
    verify: { about: 'verifies', run: () => Promise.reject(Object.assign(new Error('bad order'), { code: 'XX002' })) },
  },`;
  const { found } = await runServers(keyValueSystem({ more }), 'maintenance:kinds=operation,interval=200ms', {
    timeLimit: 1e9,
    rate: 5,
  });
  expect(found).toEqual(['internal-error']);
});

test.each([
  ['register', 'maintenance:operations=requests', 'requests is background traffic; add kinds=traffic'],
  ['register', 'maintenance:kinds=traffic,operations=compact', 'choose the background traffic from requests'],
  ['compare', TRAFFIC, 'a workload other than compare'],
])('%s with %s is rejected', (workload, nemesis, message) => {
  const input = {
    system: 'etcd',
    world: 'virtual',
    workload,
    seed: 1,
    nemeses: parseNemeses(nemesis),
  } as const;
  expect(() => resolveSpec(input, registry)).toThrow(message);
});

test.for([
  ['etcd', 'set', ETCD, {}, ['requests']],
  ['redis-sentinel', 'set', REDIS, { standalone: true }, ['inspect', 'requests']],
] as const)(
  'the traffic of %s does not disturb the workload %s',
  { timeout: 300_000 },
  async ([system, workload, server, systemParameters, operations], { skip }) => {
    skip(!TRACING.isMet() || !server.isMet());
    const load = { world: 'virtual', nodes: 1, seed: 1, rate: 10, timeLimit: 4e9, settle: 0 } as const;
    const nemeses = parseNemeses('maintenance:kinds=traffic,interval=1s');

    const spec = resolveSpec({ system, workload, systemParameters, nemeses, ...load }, registry);
    const { outcome, history } = await runSpec(spec);
    expect(outcome.valid).toBe(true);
    expect([...new Set(finished([...history]).map((value) => value.operation))].sort()).toEqual(operations);
  },
);
