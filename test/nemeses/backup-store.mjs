// A set on n1, with an optional backup on n2. Each start rewrites the log.
const SERVER = `
const fs = require('node:fs');
const [bug, data, backup] = process.argv.slice(-3);
const log = data + '/log';
const syncDirectory = () => fs.fsyncSync(fs.openSync(data, 'r'));
const lines = fs.existsSync(log) ? fs.readFileSync(log, 'utf8').split('\\n').slice(0, -1) : [];
let elements = lines.filter((line) => /^\\d+$/.test(line)).map(Number);
function rewrite() {
  if (bug === 'removes-log') fs.rmSync(log, { force: true });
  syncDirectory();
  fs.writeFileSync(log + '.new', elements.map((element) => element + '\\n').join(''), { flush: true });
  fs.renameSync(log + '.new', log);
  syncDirectory();
}
rewrite();
const replicate = () =>
  fetch('http://' + backup + ':8080/copy/' + elements, { signal: AbortSignal.timeout(200) }).catch(() => {});
if (backup !== 'none' && bug !== 'never-retries') setInterval(replicate, 200);
require('node:http').createServer((request, response) => {
  const [, f, value] = request.url.split('/');
  if (f === 'copy') elements = value.split(',').filter(Boolean).map(Number);
  if (f === 'add') {
    fs.appendFileSync(log, value + '\\n', { flush: true });
    elements.push(Number(value));
    if (backup !== 'none') replicate();
  }
  response.end(JSON.stringify(f === 'read' ? elements : null));
}).listen(8080);`;

const call = async ({ address }, path) => (await fetch(`http://${address}:8080/${path}`)).json();

export const system = {
  name: 'backup-store',
  about: 'a set with a backup',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { set: ['add', 'read'] },
  parameters: {
    bug: { type: 'choice', of: ['none', 'removes-log', 'never-retries'], default: 'none', about: 'the bug' },
  },
  deploy: ({ parameters: { bug } }) => ({
    nodes: { default: 1, min: 1, max: 2 },
    startsWithin: 2e9,
    processes: ({ number, data }, [, backup]) => [
      {
        name: 'server',
        command: ['node', '-e', SERVER, bug, data, (number === 1 && backup?.address) || 'none'],
      },
    ],
    ready: (node) => call(node, 'read').then(() => true),
    leads: async ({ number }) => number === 1,
    caughtUp: async (node, { nodes }) =>
      (await call(nodes[0], 'read')).length <= (await call(node, 'read')).length,
    newClient: ({ nodes: [primary] }) => ({
      async open() {},
      async invoke({ f, value }) {
        if (f === 'read') return { type: 'ok', value: await call(primary, 'read') };
        await call(primary, `add/${value}`);
        return { type: 'ok' };
      },
      async close() {},
    }),
  }),
};
