// @module-tag slow
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runAsTest } from '../../../src/test-api/runners/run-as-test.ts';
import { project } from '../node/project.ts';

const TESTS = `
import assert from 'node:assert/strict';
import { closeSync, existsSync, fsyncSync, openSync } from 'node:fs';
import { test } from 'momus/test';

/** Syncs a new file, but not the directory that has its name. */
function write() {
  const file = openSync('/tmp/new', 'w');
  fsyncSync(file);
  closeSync(file);
}

for (const fileSystem of ['ext4', 'xfs', 'posix'])
  test(fileSystem, { fileSystem }, async ({ host }) => {
    const disk = host('disk');
    disk.run(write);
    disk.losePower();
    assert.equal(disk.run(existsSync, '/tmp/new'), fileSystem !== 'posix');
  });`;

test('a test says which file system its machines have, and so what they lose with the power', async () => {
  const file = join(project({ 'disk.test.mjs': TESTS }), 'disk.test.mjs');
  for (const name of ['ext4', 'xfs', 'posix'])
    await expect(
      runAsTest({ file, test: name, seed: 1 }, AbortSignal.timeout(60_000)),
    ).resolves.toBeUndefined();
});
