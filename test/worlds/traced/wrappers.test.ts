// @module-tag slow
// @module-tag traced
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { inProject } from '../../cli/in-project.ts';
import { TRACING } from '../../suite/requirements.ts';
import { projectWith } from '../hosts/project-with.ts';

const TEST = `import assert from 'node:assert';
import { test } from 'momus/test';

test('wrapper', async ({ host }) => {
  assert.equal((await host('box').run('sh', 'wrapper.sh')).stdout.trim(), 'same');
});`;

test.runIf(TRACING.isMet())('a script that a wrapper executes by its real path gets that name', async () => {
  const cwd = projectWith([], { 'it.test.mjs': TEST });
  const script = join(cwd, 'script');
  writeFileSync(script, `#!/bin/sh\n[ "$0" = '${script}' ] && echo same\n`, { mode: 0o755 });
  writeFileSync(join(cwd, 'wrapper.sh'), `exec '${script}'\n`);
  expect((await inProject(cwd, 'test', 'it.test.mjs', '--seed', '1')).text).toContain('✓ valid');
});
