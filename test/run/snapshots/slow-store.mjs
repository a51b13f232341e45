// A register store that keeps its values in files, does not replicate them, and makes many system calls before it listens.
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';

const SERVER = `
import _socket, os, sys
os.chdir(sys.argv[1])
for pid in [os.getpid()] * 5000: os.kill(pid, 0)
listener = _socket.socket()
listener.bind(('', 8080))
listener.listen()
while True:
    peer = listener._accept()[0]
    key, _, value = os.read(peer, 99).partition(b' ')
    if value: open(key, 'wb').write(value)
    os.write(peer, open(key, 'rb').read() if os.path.exists(key) else b'null')
    os.close(peer)`;

const call = async ({ address }, line) => JSON.parse(await text(connect(8080, address).end(line)));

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
    processes: ({ data }) => [{ name: 'server', command: ['/usr/bin/python3', '-ISB', '-c', SERVER, data] }],
    ready: (node) => call(node, 'x').then(() => true),
    newClient({ nodes }) {
      let node;
      return {
        async open(id) {
          node = nodes.find((other) => other.id === id);
        },
        async invoke({ f, key, value }) {
          if (f === 'read') return { type: 'ok', value: await call(node, key) };
          await call(node, `${key} ${JSON.stringify(value)}`);
          return { type: 'ok' };
        },
        async close() {},
      };
    },
  }),
};
