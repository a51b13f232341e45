// One short run in each world, through the command line, so that `npm test` notices when a world is broken.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, type TestContext, test } from 'vitest';
import { WORLD_KINDS, type WorldKind } from '../src/core/world/world.ts';
import { whyNoLinuxWorld } from '../src/worlds/local/support.ts';
import { whyNoVirtualTime } from '../src/worlds/traced/support.ts';
import { momus } from './cli/momus.ts';
import { projectWith } from './worlds/hosts/project-with.ts';
import { runNodes } from './worlds/stdio/run-nodes.ts';

const SERVER = `
import { createServer } from 'node:http';
createServer((_, response) => response.end('hello')).listen(80);
`;

const testsWith = (options: object, start: string): string => `
import assert from 'node:assert/strict';
import { test } from 'momus/test';

const expecting = (text) => async ({ host }) => {
  ${start}
  assert.equal(await (await fetch('http://api/')).text(), text);
};
test('right', ${JSON.stringify(options)}, expecting('hello'));
test('wrong', ${JSON.stringify(options)}, expecting('goodbye'));
`;

/** Runs a function test that must pass and one that must fail. */
async function functionTests(
  world: WorldKind,
  tests = testsWith({}, "await host('api').start('server.mjs');"),
): Promise<void> {
  const folder = projectWith([], { 'server.mjs': SERVER, 'it.test.mjs': tests });
  const { code, out, err } = await momus(
    ...['test', join(folder, 'it.test.mjs'), '--world', world],
    ...['--seed', '1', '--store', join(folder, '.momus')],
  );
  expect(code, out + err).toBe(1);
  expect(out).toMatch(/^✓ right/m);
  expect(out).toMatch(/^✗ wrong/m);
  expect(out).toContain('goodbye');
}

const SMOKE: Readonly<Record<WorldKind, (context: TestContext) => Promise<void>>> = {
  async sim() {
    await functionTests('sim');
    const store = join(projectWith([], {}), '.momus');
    const raft = ['test', 'raft', '--seed', '6', '--time-limit', '8s', '--settle', '2s', '--store', store];
    expect((await momus(...raft)).code).toBe(0);
    expect((await momus(...raft, '--bug', 'stale-leader-read')).code).toBe(1);
  },
  async virtual({ skip }) {
    const unsupported = await whyNoVirtualTime();
    skip(unsupported !== undefined, String(unsupported));
    await functionTests('virtual');
  },
  async linux({ skip }) {
    const unsupported = whyNoLinuxWorld();
    skip(unsupported !== undefined, String(unsupported));
    await functionTests('linux');
  },
  async stdio({ skip }) {
    skip(process.platform === 'win32', 'the node is a shell script');
    const { found, ok } = await runNodes('echo.sh', '-w echo --node-count 1 --time-limit 1', 0);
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

test.for(WORLD_KINDS)('a test runs in the %s world', (world, context) => SMOKE[world](context));
