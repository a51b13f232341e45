// @module-tag slow
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { inShell } from '../../cli/in-shell.ts';
import { registerProject } from './register-server.ts';

/** Tests the register with a deployment that has these further fields. `base` is the original deployment. */
function testWith(fields: string, ...flags: string[]) {
  const folder = registerProject();
  const module = `
import { system as store } from './store.mjs';
let calls = 0;
export const system = { ...store, deploy(options) { const base = store.deploy(options); return { ...base, ${fields} }; } };`;
  writeFileSync(join(folder, 'hooks.mjs'), module);
  return inShell(folder, {}, 'test', './hooks.mjs', ...flags);
}

const KILL = ['--nemesis', 'kill:targets=leader,interval=500ms'];

test.each([
  ['bootstrap: () => new Promise(() => {})', 'bootstrap() did not return within 1800 s'],
  ['recover: async (cluster) => cluster.startAll()', 'recover() threw TypeError'],
])('%s is an error that names the hook', async (fields, message) => {
  const { code, text } = await testWith(fields, ...KILL);
  expect(text).toContain(`the module's ${message}`);
  expect(text).not.toContain('please report');
  expect([64, 70]).toContain(code);
});

test('leads may throw until a node leads', async () => {
  const leads = 'leads: async (node) => calls++ > 0 || node.missing.field';
  expect(
    await testWith(leads, '--nemesis', 'pause:targets=leader,interval=500ms,duration=100ms'),
  ).toMatchObject({
    code: 0,
  });
});
