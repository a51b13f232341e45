import { programClient } from 'momus/servers';

const SETTINGS = ['--appendonly', 'yes', '--appendfsync', 'always', '--protected-mode', 'no'];

export const system = {
  name: 'redis-counter',
  about: 'a counter in Redis, with a client in Python or Go',
  assumes: { network: 'fair-loss', nodes: 'crash-stop', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { counter: ['add', 'read'] },
  worlds: ['virtual', 'linux'],
  parameters: {
    language: {
      type: 'choice',
      of: ['python', 'go'],
      default: 'python',
      about: 'the language of the client',
    },
    retries: { type: 'integer', default: 0, min: 0, about: 'how often the Python client repeats a command' },
  },
  deploy: ({ parameters: { language, retries } }) => ({
    nodes: { default: 1, min: 1, max: 1 },
    startsWithin: 20e9,
    processes: ({ data }) => [{ name: 'redis', command: ['redis-server', '--dir', data, ...SETTINGS] }],
    ready: async ({ id }, cluster) => (await cluster.run(id, ['redis-cli', 'ping'])).includes('PONG'),
    newClient:
      language === 'go'
        ? programClient(({ address }) => ['./driver', address])
        : programClient(['/usr/bin/python3', 'driver.py', `${retries}`], { shared: true }),
  }),
};
