import { join } from 'node:path';
import { expect } from 'vitest';
import type { WorldKind } from '../src/core/world/world.ts';
import { momus } from './cli/momus.ts';
import { projectWith } from './worlds/hosts/project-with.ts';

const SERVER = `
import { createServer } from 'node:http';
createServer((_, response) => response.end('hello')).listen(80);
`;

export const testsWith = (options: object, start: string): string => `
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
export async function functionTests(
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
