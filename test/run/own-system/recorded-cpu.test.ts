// @module-tag slow
// @module-tag traced

import { expect, test } from 'vitest';
import { inShell, storedRun } from '../../cli/in-shell.ts';
import { TRACING } from '../../suite/requirements.ts';
import { projectWith } from '../../worlds/hosts/project-with.ts';

test.runIf(TRACING)('a run that was recorded with the native CPU is replayed with it', async () => {
  const folder = projectWith([], {
    'it.test.mjs': `
import assert from 'node:assert/strict';
import { test } from 'momus/test';
test('it', { world: 'virtual' }, async ({ host }) => assert.fail((await host('a').run('/usr/bin/env')).stdout));`,
  });
  expect((await inShell(folder, { MOMUS_CPUID: 'native' }, 'test', 'it.test.mjs')).code).toBe(1);
  const { id, manifest } = storedRun(folder);
  expect(manifest.platform?.cpuid).toBe('native');
  expect((await inShell(folder, {}, 'replay', id, '--runs', '0')).text).toContain('✓ the same run');
});
