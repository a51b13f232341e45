// @module-tag slow
// @module-tag serial
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { resolveSpec, type SystemTest } from '../../../src/core/spec/resolve.ts';
import type { SpecInput } from '../../../src/core/spec/schema.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import type { Observation } from '../../../src/core/world/world.ts';
import { registryWith } from '../../../src/run/user-files/registry-with.ts';
import { makeWorld } from '../../../src/run/worlds/make-world.ts';
import { whyNoLinuxWorld } from '../../../src/worlds/local/support.ts';
import { projectWith } from '../../worlds/hosts/project-with.ts';
import { noHosts, sshHosts } from '../../worlds/remote/ssh-hosts.ts';

if (noHosts === undefined) sshHosts(2);

/** Prints the state of its parent, as /proc has it. */
const CHILD = 'while sleep 0.1; do grep State /proc/$PPID/status; done';

const MODULE = `export const system = {
  name: 'pair',
  about: 'two processes per node, which exit if their child dies',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: [], liveness: [] },
  serves: { echo: ['echo'] },
  worlds: ['linux', 'running'],
  deploy: () => ({
    roles: { store: { nodes: 1 }, gateway: { nodes: 1, clients: true } },
    startsWithin: 60e9,
    processes: ({ role }) => [role, 'agent'].map((name) => ({ name, command: ['sh', '-c', 'echo started; sh -c "$0"; exit 1', '${CHILD}'] })),
    ready: async ({ id }, cluster) => cluster.running(id),
    newClient: () => ({ async open() {}, invoke: async () => ({ type: 'ok' }), async close() {} }),
  }),
};`;

async function strikesSingleProcesses(input: Pick<SpecInput, 'world' | 'hosts'>): Promise<void> {
  const system = join(projectWith([], { 'pair.mjs': MODULE }), 'pair.mjs');
  const resolved = resolveSpec({ ...input, system, seed: 1, nemeses: [] }, await registryWith({ system }));
  const world = await makeWorld(resolved as SystemTest, randomOf(1));
  onTestFinished(async () => void (await world.stop()));
  const node = 'store1';
  const exits: Observation[] = [];
  const output = new Map<string, string>();
  world.observe!((event) => event.f === 'process/exit' && exits.push(event));
  world.watchServers!({
    onStart() {},
    onRole() {},
    onOutput: (id, name, text) => id === node && output.set(name, (output.get(name) ?? '') + text),
  });
  const prints = (name: string, text: RegExp) => expect.poll(() => output.get(name)).toMatch(text);
  await world.start();
  await prints('store', /sleeping/);
  await prints('agent', /sleeping/);
  expect(await world.inject({ kind: 'process/pause-one', node, process: 'gateway' })).toBe('no such process');

  await world.inject({ kind: 'process/pause-one', node, process: 'store' });
  await prints('store', /stopped/);
  await world.healAll();
  await prints('store', /stopped.*sleeping/s);
  expect(output.get('agent')).not.toContain('stopped');

  await world.inject({ kind: 'process/kill-one', node, process: 'store' });
  await expect.poll(() => world.health!.isUp(node)).toBe(false);
  output.clear();
  await prints('agent', /sleeping/);
  await world.healAll();
  await prints('store', /started.*sleeping/s);
  expect(exits).toEqual([]);

  await world.inject({ kind: 'process/kill-one', node, process: 'store', child: 0 });
  await expect
    .poll(() => exits)
    .toMatchObject([{ node, value: { process: 'store', code: 1, excuse: expect.anything() } }]);
}

test.runIf(whyNoLinuxWorld() === undefined)(
  'faults hit single processes in the linux world',
  { tags: ['needs-tun'] },
  () => strikesSingleProcesses({ world: 'linux' }),
);

test.runIf(noHosts === undefined)('faults hit single processes on remote hosts', () =>
  strikesSingleProcesses({ world: 'running', hosts: ['ssh://n1', 'ssh://n2'] }),
);
