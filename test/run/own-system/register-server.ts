import { projectWith } from '../../worlds/hosts/project-with.ts';

/** A register that prints its configuration. With SYNC=off it drops writes, and with BACKUP_URL it crashes at its third write. */
const SERVER = `
import { createServer } from 'node:net';
import { problem } from './checksums.mjs';
const { SYNC, BACKUP_URL } = process.env;
console.log('started', SYNC, BACKUP_URL, process.argv.slice(3).join(' '));
const data = new Map();
let writes = 0;
createServer((socket) => socket.on('error', () => {}).once('data', (text) => {
  const { f, key, value } = JSON.parse(text);
  if (f === 'write' && BACKUP_URL && ++writes === 3) throw new Error('cannot reach ' + BACKUP_URL + ' ' + process.argv[3]);
  if (f === 'write' && SYNC !== 'off') data.set(key, value);
  socket.end(JSON.stringify({ type: 'ok', value: f === 'verify' ? problem : f === 'read' ? (data.get(key) ?? null) : value }));
})).listen(7000, process.argv[2]);`;

const moduleWith = (env: string) => `
import { connect } from 'node:net';
import { fileURLToPath } from 'node:url';
import { CONNECTION_ERRORS, failedBy } from 'momus/servers';
import { early } from './config.mjs';
const server = fileURLToPath(new URL('./' + 'server' + '.mjs', import.meta.url));
async function call({ address }, request, signal) {
  const socket = connect({ port: 7000, host: address, signal });
  socket.write(JSON.stringify(request));
  let response = '';
  for await (const chunk of socket) response += chunk;
  return JSON.parse(response);
}
export const system = {
  name: 'store',
  about: 'registers',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { register: ['read', 'write'] },
  worlds: ['sim', 'linux'],
  parameters: {
    password: { type: 'text', default: 'changeme', about: 'a secret' },
    settings: { type: 'text', default: '', about: 'name=value;name=value' },
    auth: { type: 'choice', of: ['none', 'scram-sha-256'], default: 'none', about: 'no secret' },
  },
  deploy: ({ parameters }) => ({
    nodes: { default: 1, min: 1, max: 1 },
    startsWithin: 10e9,
    defaults: { rate: 20, concurrency: 2, timeLimit: 2e9, settle: 1e8 },
    processes: ({ address }) => [
      { name: 'store', command: ['node', server, address, parameters.password, parameters.settings], env: ${env} },
    ],
    ready: (node) => call(node, { f: 'ping' }),
    integrity: { pages: { about: 'verifies pages', check: async ([node]) => (await call(node, { f: 'verify' })).value } },
    newClient: ({ nodes }) => ({
      async open() {},
      invoke: ({ f, key, value, signal }) =>
        call(nodes[0], { f, key, value }, signal).catch((error) => failedBy(error, CONNECTION_ERRORS, { reads: f === 'read' })),
      async close() {},
    }),
  }),
};`;

/** Creates a project with the system `./store.mjs`. `env` is the source of its server's variables, and `config` that of a module that it imports. */
export function registerProject(env = '{}', config = 'export const early = {};'): string {
  return projectWith([], {
    'store.mjs': moduleWith(env),
    'config.mjs': config,
    'server.mjs': SERVER,
    'checksums.mjs': 'export const problem = null;',
  });
}
