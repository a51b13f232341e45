// @module-tag slow
// @module-tag serial
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { ROOT } from '../../source-files.ts';
import { runNodes } from './run-nodes.ts';

const folder = mkdtempSync(join(ROOT, 'node_modules/.momus-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** A node that says it is ready, and answers what it is asked with this. */
function node(answer: string): string {
  const file = join(folder, 'node.mjs');
  writeFileSync(
    file,
    `#!/usr/bin/env node
import { createInterface } from 'node:readline';
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = (more) =>
    console.log(JSON.stringify({ src: dest, dest: src, body: { in_reply_to: body.msg_id, ...more } }));
  if (body.type === 'init') return reply({ type: 'init_ok' });
  console.error('asked for', body.type);
  ${answer}
});`,
  );
  chmodSync(file, 0o755);
  return file;
}

test.each([
  [
    'console.log("here")',
    'n0 wrote a line to stdout that is not a valid message: invalid JSON; write log output to stderr\n  here\n  its log: asked for echo',
  ],
  [
    'console.log(\'{"dest":"c1","body":{}}\')',
    'n0 wrote a line to stdout that is not a valid message: "src" must be a string that names a node',
  ],
  [
    'console.log(\'{"src":"n0","dest":"n7","body":{}}\')',
    'unknown destination "n7"; the destinations are n0, lin-kv, seq-kv, lww-kv, lin-tso and the clients',
  ],
  [
    'reply({ type: "echo" })',
    'n0 answered "echo" with an invalid response: its type must be "echo_ok" or "error"',
  ],
  [
    'reply({ type: "echo_ok" })',
    'n0 answered "echo" with an invalid response: it lacks "echo", what was sent\n  {"in_reply_to":1,"type":"echo_ok"}',
  ],
])('a message that breaks a rule is shown with the rule: %s', async (answer, message) => {
  await expect(runNodes(node(answer), '-w echo --node-count 1')).rejects.toThrow(message);
});

test('errors are taken for what they mean', async () => {
  const half = node(
    'reply((globalThis.fails = !globalThis.fails) ? { type: "error", code: 11 } : { type: "echo_ok", echo: body.echo })',
  );
  expect((await runNodes(half, '-w echo --node-count 1')).found).toEqual([]);
});

test('a node that ends by itself has crashed, with the lines that say why', async () => {
  expect((await runNodes(node('throw new Error("no")'), '-w echo --node-count 1')).found).toContain(
    'crashed',
  );
});

test.each([
  ['missing', 'no such file'],
  ['nodes', 'is a directory'],
])('what can not be run is refused at once: %s', async (program, message) => {
  await expect(runNodes(program === 'nodes' ? folder : program, '-w echo')).rejects.toThrow(message);
});
