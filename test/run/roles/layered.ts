import { join } from 'node:path';
import type { Registry } from '../../../src/core/spec/registry.ts';
import { registryWith } from '../../../src/run/user-files/registry-with.ts';
import { projectWith } from '../../worlds/hosts/project-with.ts';

/** Exits unless the previous role is already serving at its first start. `BUG` takes effect after a restart. */
const SERVER = `import { existsSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
const { DATA, GROUP, NEEDS, BUG } = process.env;
const isRestart = existsSync(DATA + '/started');
writeFileSync(DATA + '/started', '');
if (NEEDS && !isRestart) connect(80, NEEDS).resume();
if (isRestart && BUG === 'crash') throw new Error('bad state');
console.log('owns ' + (isRestart && BUG === 'disagree' ? 'nothing' : GROUP));
setTimeout(() => createServer((socket) => socket.end(isRestart && BUG === 'unready' ? 'no' : 'ok')).listen(80), 100);`;

const MODULE = `import { once } from 'node:events';
import { connect } from 'node:net';
const ping = async ({ address }) => String(await once(connect(80, address), 'data')) === 'ok';
const step = async (node, { via }) => (via.role === node.role && via.group === node.group) || 'wrong group';
export const system = {
  name: 'layered',
  about: 'gateways that work without the other roles',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: [], liveness: ['progress'] },
  serves: { echo: ['echo'] },
  worlds: ['sim', 'virtual'],
  parameters: { bug: { type: 'text', default: '', about: 'the failure of a restarted node' } },
  deploy: ({ parameters }) => ({
    roles: {
      monitor: { nodes: 1, dependency: true },
      store: { nodes: { min: 2, max: 3 }, groups: 2, tolerates: 1, leader: true, members: true },
      gateway: { nodes: 1, clients: true },
    },
    startsWithin: 1e9,
    defaults: { rate: 5, concurrency: 2, timeLimit: 2e9, settle: 0 },
    processes: ({ role, group, data }, nodes) => [{
      name: role,
      command: ['node', import.meta.dirname + '/server.mjs'],
      env: { DATA: data, GROUP: role + group, BUG: parameters.bug, NEEDS: nodes[nodes.findIndex((node) => node.role === role) - 1]?.address ?? '' },
    }],
    ready: ping,
    members: { leave: step, join: step },
    maintenance: { compact: { about: 'pings', run: ping } },
    assertions: [{ agree: 'ownership', pattern: /owns (?<value>.+)/ }],
    newClient: ({ nodes }) => ({ async open() {}, invoke: () => ping(nodes.at(-1)).then(() => ({ type: 'ok' })), async close() {} }),
  }),
};`;

/** Writes a system with three roles that is cheap to simulate. */
export async function layered(): Promise<{ system: string; registry: Registry }> {
  const system = join(projectWith([], { 'layered.mjs': MODULE, 'server.mjs': SERVER }), 'layered.mjs');
  return { system, registry: await registryWith({ system }) };
}
