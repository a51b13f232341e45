// @module-tag slow
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { expect, test } from 'vitest';

const CAMPAIGN =
  'systems: [{ system: raft, bugs: [stale-leader-read] }]\nseeds: 6\ntimeLimit: 8s\nsettle: 2s\n';

/** Asks `momus mcp` as a coding agent does, and gives the answers to its requests. */
async function ask(...requests: { method: string; params: object }[]) {
  const folder = mkdtempSync(join(tmpdir(), 'momus-mcp-'));
  writeFileSync(join(folder, 'c.yaml'), CAMPAIGN);
  const server = execa(process.execPath, [join(process.cwd(), 'dist/src/cli/main.js'), 'mcp'], {
    cwd: folder,
  });
  const answers = createInterface({ input: server.stdout })[Symbol.asyncIterator]();
  const send = (message: object) => server.stdin.write(`${JSON.stringify({ jsonrpc: '2.0', ...message })}\n`);
  const clientInfo = { name: 'test', version: '1' };
  const opening = { protocolVersion: '2025-06-18', capabilities: {}, clientInfo };
  const got = [];
  for (const [id, request] of [{ method: 'initialize', params: opening }, ...requests].entries()) {
    send({ id, ...request });
    const notifications = [];
    let message = JSON.parse((await answers.next()).value!);
    for (; message.id === undefined; message = JSON.parse((await answers.next()).value!))
      notifications.push(message);
    got.push({ ...message.result, notifications });
    if (id === 0) send({ method: 'notifications/initialized' });
  }
  server.stdin.end();
  await server;
  return got;
}

const call = (name: string, given: object) => ({ method: 'tools/call', params: { name, arguments: given } });

test('an agent finds a bug, looks at it and reads what happened then', async () => {
  const run = 'raft-stale-leader-read-1';
  const [, { tools }, found, shown, log, missing] = await ask(
    { method: 'tools/list', params: {} },
    call('test', { test: 'raft', seed: 1, flags: ['--bug=stale-leader-read', '--no-report'] }),
    call('show', { run }),
    call('log', { run, from: '22s', to: '22.1s', node: 'n1' }),
    call('show', { run: '--json' }),
  );

  expect(tools.map(({ name }: { name: string }) => name)).toContain('shrink');
  expect(found.content[0].text).toContain(run);
  expect(shown.content[0].text).toMatch(/stale.*exit code 1: invalid$/s);
  expect(log.content[0].text).toMatch(/22\.0\d+ s/);
  expect(missing).toMatchObject({ isError: true, content: [{ text: expect.stringContaining('--json') }] });
});
