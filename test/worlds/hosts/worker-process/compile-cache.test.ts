// @module-tag slow
import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { inShell } from '../../../cli/in-shell.ts';
import { project } from '../../node/project.ts';
import { projectWith } from '../project-with.ts';

test('a worker writes the compile cache of NODE_COMPILE_CACHE, and hides the variable from the test', async () => {
  const cache = project({});
  const directory = projectWith([], {
    'a.test.mjs': `import { test } from 'momus/test';
test('it', ({ always }) => always('is unset', process.env.NODE_COMPILE_CACHE === undefined));`,
  });
  const { code, text } = await inShell(directory, { NODE_COMPILE_CACHE: cache }, 'test', 'a.test.mjs');
  expect(code, text).toBe(0);
  // Node has a subdirectory for each set of V8 flags, and a worker's flags differ from the command's.
  const entries = readdirSync(cache, { recursive: true, withFileTypes: true }).filter((one) => one.isFile());
  expect(new Set(entries.map(({ parentPath }) => parentPath)).size).toBeGreaterThan(1);
});
