// @module-tag slow
// @module-tag serial
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { StartError } from '../../../src/core/errors/start-error.ts';
import { leases } from '../../../src/worlds/local/lease.ts';
import { whyNoLinuxWorld } from '../../../src/worlds/local/support.ts';
import { ROOT } from '../../source-files.ts';
import { realRun } from './real-run.ts';

const unsupported = whyNoLinuxWorld();

const folder = mkdtempSync(join(ROOT, 'node_modules/.momus-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const node = (program: string) => `command: [process.execPath, '-e', ${JSON.stringify(program)}]`;

/** What a deployment of one process may look like, and what is said of it. */
const FAILURES: readonly [what: string, message: string, process: string, more?: string][] = [
  [
    'what the server printed last, where nothing looks wrong',
    'n1: server ended with code 3 before it was ready: it last printed: no configuration\n  listening',
    node("console.log('listening'); console.log('no configuration'); process.exit(3)"),
  ],
  [
    'the message of its log, and not the frames of a stack',
    `n1: server ended with code 1 before it was ready: Error: no quorum
  [eval]:1
  throw new Error('no quorum')
  ^`,
    node("throw new Error('no quorum')"),
  ],
  [
    'the program that is missing',
    'n1: server ended with code 127 before it was ready: cannot execute /opt/stored: No such file or directory',
    "command: ['/opt/stored']",
  ],
  [
    'the folder that is missing',
    'n1: server could not be started: there is no folder /opt/store',
    "command: ['sleep', '100'], folder: '/opt/store'",
  ],
  [
    'the last error that ready() met, with its cause',
    'n1 was not ready within 500ms: ready() last gave Error: fetch failed, caused by Error: nobody listens at broken-4.mjs:10:57, and its log is empty',
    "command: ['sleep', '100']",
    "startsWithin: 5e8, ready: async () => { throw new Error('fetch failed', { cause: new Error('nobody listens') }); }",
  ],
  [
    'the command that failed while the cluster was brought up',
    'this command ended with code 2 on n1: sh -c echo no space >&2; exit 2\n  no space',
    "command: ['sleep', '100']",
    "bootstrap: (cluster) => cluster.run('n1', ['sh', '-c', 'echo no space >&2; exit 2'])",
  ],
];

describe.skipIf(unsupported !== undefined)(
  `servers that do not come up (${unsupported ?? 'as root'})`,
  { tags: ['needs-tun'] },
  () => {
    test.each(FAILURES)('are reported with %s', async (_, message, process, more = '') => {
      const file = join(folder, `broken-${FAILURES.findIndex(([, one]) => one === message)}.mjs`);
      writeFileSync(
        file,
        `export const system = { name: 'broken', about: 'does not start',
        assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
        guarantees: { safety: ['linearizable'], liveness: [] },
        serves: { register: ['read', 'write'] },
        deploy: () => ({
          nodes: { default: 1, min: 1, max: 1 }, startsWithin: 20e9,
          processes: () => [{ name: 'server', ${process} }],
          ready: async () => false,
          newClient: () => { throw new Error('nobody asks for one'); },
          ${more}
        }),
      };`,
      );
      await expect(realRun(file, 'none')).rejects.toThrow(
        new StartError(`the servers did not come up: ${message}`),
      );
      expect(leases().filter(({ controller }) => controller.pid === globalThis.process.pid)).toEqual([]);
    });
  },
);
