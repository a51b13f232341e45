// Servers that print given bytes, and a driver in shell that gives one response to every operation.
import { programClient } from 'momus/servers';

const SHELL_DRIVER = 'n=$$000; while read -r _; do n=$((n + 1)); eval "$0"; done';

/** `writes` lists the node's writes in hexadecimal, separated by spaces. */
function server(writes, isTraced) {
  if (writes === 'long')
    return ['sh', '-c', 'dd if=/dev/zero bs=1M count=20 status=none >> $MOMUS_OUTPUT; sleep 1000'];
  const chunks = writes.split(' ').map((hex) => [...Buffer.from(hex, 'hex')]);
  const octal = (bytes) => bytes.map((byte) => `\\${byte.toString(8)}`).join('');
  const script = `for (const bytes of ${JSON.stringify(chunks)}) process.stdout.write(Buffer.from(bytes)); setInterval(() => {}, 1e6)`;
  return isTraced
    ? ['sh', '-c', `${chunks.map((bytes) => `printf '${octal(bytes)}'`).join(';')}; sleep 1000`]
    : ['node', '-e', script];
}

export const system = {
  name: 'bytes',
  about: 'servers that only print',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { echo: ['echo'], 'unique-ids': ['generate'], register: ['read', 'write'] },
  worlds: ['virtual', 'sim', 'linux'],
  parameters: {
    writes: { type: 'text', about: 'the output of both nodes, separated by a slash', default: '0a/0a' },
    driver: { type: 'text', about: 'a command that responds; only traced servers have it', default: '' },
  },
  deploy: ({ parameters: { writes, driver } }) => ({
    nodes: { default: 2, min: 2, max: 2 },
    startsWithin: 5e9,
    processes: ({ number }) => [
      { name: 'server', command: server(writes.split('/')[number - 1], driver !== '') },
    ],
    assertions: [{ agree: 'line', pattern: /(?<value>.+)/, optional: true }],
    ready: async () => true,
    newClient: driver
      ? programClient(['sh', '-c', SHELL_DRIVER, driver])
      : () => ({ async open() {}, invoke: async () => ({ type: 'ok' }), async close() {} }),
  }),
};
