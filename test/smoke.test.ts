// One short run in each world, through the command line, so that `npm test` notices when a world is broken.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, type TestContext, test } from 'vitest';
import { WORLD_KINDS, type WorldKind } from '../src/core/world/world.ts';
import { whyNoVirtualTime } from '../src/worlds/traced/support.ts';
import { momus } from './cli/momus.ts';
import { functionTests, testsWith } from './smoke.ts';
import { projectWith } from './worlds/hosts/project-with.ts';
import { keepProjects } from './worlds/node/project.ts';
import { runNodes } from './worlds/stdio/run-nodes.ts';

keepProjects();

/** The linux world needs other programs, so its test is in smoke-linux.test.ts. */
const SMOKE: Readonly<Record<Exclude<WorldKind, 'linux'>, (context: TestContext) => Promise<void>>> = {
  async sim() {
    await functionTests('sim');
    const store = join(projectWith([], {}), '.momus');
    const raft = ['test', 'raft', '--seed', '6', '--time-limit', '8s', '--settle', '2s', '--store', store];
    expect((await momus(...raft)).code).toBe(0);
    expect(await momus(...raft, '--bug', 'stale-leader-read')).toMatchObject({
      code: 1,
      out: expect.stringContaining('✗ stale-read'),
    });
  },
  async virtual({ skip }) {
    const unsupported = await whyNoVirtualTime();
    skip(unsupported !== undefined, String(unsupported));
    await functionTests('virtual');
  },
  async stdio({ skip }) {
    skip(process.platform === 'win32', 'the node is a script with a shebang line');
    const { found, ok } = await runNodes('broadcast.mjs', '-w broadcast --node-count 1 --time-limit 1', 0);
    expect(found).toEqual([]);
    expect(ok).toBeGreaterThan(0);
  },
  async running() {
    const server = createServer((_, response) => response.end('hello')).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close().closeAllConnections());
    await once(server, 'listening');
    const hosts = { api: `127.0.0.1:${(server.address() as AddressInfo).port}` };
    await functionTests('running', testsWith({ running: { hosts } }, ''));
  },
};

test.for(WORLD_KINDS.filter((world) => world !== 'linux'))('a test runs in the %s world', (world, context) =>
  SMOKE[world](context),
);
