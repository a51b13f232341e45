// A register store that keeps its values in files, does not replicate them, and makes many system calls before it listens.
const SERVER = `
  const fs = require('fs');
  for (let i = 0; i < 5000; i++) process.kill(process.pid, 0);
  require('http').createServer((request, response) => {
    const file = process.argv[1] + request.url;
    if (request.method !== 'PUT') return response.end(fs.existsSync(file) ? fs.readFileSync(file) : 'null');
    let body = '';
    request.on('data', (part) => { body += part; });
    request.on('end', () => { fs.writeFileSync(file, body); response.end(); });
  }).listen(8080, '0.0.0.0')`;

export const system = {
  name: 'slow-store',
  about: 'a store that takes long to start',
  slowStart: true,
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { register: ['read', 'write'] },
  deploy: () => ({
    requires: [],
    nodes: { default: 1, min: 1, max: 2 },
    startsWithin: 20e9,
    processes: ({ data }) => [{ name: 'server', command: [process.execPath, '-e', SERVER, data] }],
    ready: async ({ address }) => (await fetch(`http://${address}:8080/x`)).ok,
    newClient({ nodes }) {
      let url = '';
      return {
        async open(node) {
          url = `http://${nodes.find(({ id }) => id === node).address}:8080`;
        },
        async invoke({ f, key, value }) {
          if (f === 'read') return { type: 'ok', value: await (await fetch(`${url}/${key}`)).json() };
          await fetch(`${url}/${key}`, { method: 'PUT', body: JSON.stringify(value) });
          return { type: 'ok' };
        },
        async close() {},
      };
    },
  }),
};
