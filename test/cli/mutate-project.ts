/** A server that appends numbers to a log, and syncs each before it responds. Its first argument is the directory of the log. */
export const DATABASE = `
import { appendFileSync, existsSync, fsyncSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';

const directory = process.argv[2] ?? '/data';
const path = directory + '/log';
mkdirSync(directory, { recursive: true });
const items = existsSync(path) ? readFileSync(path, 'utf8').split('\\n').slice(0, -1).map(Number) : [];
const log = openSync(path, 'a');
createServer(({ method, url }, response) => {
  if (method === 'POST') {
    appendFileSync(log, url.slice(1) + '\\n');
    fsyncSync(log);
    items.push(Number(url.slice(1)));
  }
  response.setHeader('connection', 'close');
  response.end(JSON.stringify(items));
}).listen(8080, '0.0.0.0');
`;

export const TESTS = `
import { setFull } from 'momus/checkers';
import { test } from 'momus/test';

const add = async (item) => void (await (await fetch('http://db:8080/' + item, { method: 'POST' })).text());
const read = async () => (await fetch('http://db:8080/')).json();

const steps = (names) => async ({ host, record, check }) => {
  const db = host('db');
  await db.start('db.mjs');
  for (const name of names.split(' ')) {
    if (name === 'add') for (let i = 1; i <= 6; i++) await record('add', i, add);
    if (name === 'read') await record('read', null, read);
    if (name === 'check') await check(setFull());
    if (name === 'outage') await db.losePower().then(() => db.restart());
  }
};

test('reads last', steps('add outage read check'));
test('reads first', steps('add read outage check'));
test('no faults', steps('add read check'));
test('writes nothing', steps('outage read'));
test('fails', async () => { throw new Error('as expected'); });
`;

export const SYSTEM = `
import { fileURLToPath } from 'node:url';

const program = fileURLToPath(new URL('./db.mjs', import.meta.url));
const ask = ({ address }, path, method = 'GET') => fetch('http://' + address + ':8080/' + path, { method });

export const system = {
  name: 'log',
  about: 'a durable list of numbers',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { set: ['add', 'read'] },
  deploy: () => ({
    nodes: { default: 1, min: 1, max: 1 },
    processes: ({ data }) => [{ name: 'server', command: [process.execPath, program, data] }],
    ready: async (node) => (await ask(node, '')).ok,
    newClient: ({ nodes }) => ({
      async open() {},
      async invoke({ f, value }) {
        try {
          const items = await (await (f === 'add' ? ask(nodes[0], value, 'POST') : ask(nodes[0], ''))).json();
          return { type: 'ok', value: f === 'add' ? value : items };
        } catch (error) {
          return { type: f === 'add' ? 'info' : 'fail', error: error.message };
        }
      },
      async close() {},
    }),
  }),
};
`;
