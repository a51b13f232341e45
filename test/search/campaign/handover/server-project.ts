import { join } from 'node:path';
import { project } from '../../../worlds/node/project.ts';

/**
 * Creates a project whose module runs one shell script per node, in the project's directory. Its client needs no server, and
 * completes operations with the expression `completion`. Returns a function that resolves paths in the project.
 */
export function serverProject(
  scripts: readonly string[],
  { fields = '', completion = "{ type: 'ok', value }" } = {},
): (path: string) => string {
  const directory = project({
    'package.json': '{}',
    'mock.mjs': `export const system = {
  name: 'mock',
  about: 'runs scripts',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: [], liveness: [] },
  serves: { echo: ['echo'] },
  worlds: ['virtual'],
  ${fields}
  deploy: () => ({
    nodes: { default: ${scripts.length}, min: 1, max: ${scripts.length} },
    startsWithin: 5e9,
    defaults: { rate: 10, concurrency: 1, timeLimit: 6e8, settle: 0 },
    processes: ({ number }) => [
      { name: 'mock', command: ['sh', '-c', 'cd "$0"; ' + ${JSON.stringify(scripts)}[number - 1], import.meta.dirname] },
    ],
    ready: async () => true,
    newClient: () => ({ async open() {}, invoke: async ({ value }) => (${completion}), async close() {} }),
  }),
};`,
  });
  return (path) => join(directory, path);
}
