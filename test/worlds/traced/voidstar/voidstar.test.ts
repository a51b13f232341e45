// @module-tag slow

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { whyNoVirtualTime } from '../../../../src/worlds/traced/support.ts';
import { momus } from '../../../cli/momus.ts';
import { GCC } from '../../../suite/requirements.ts';
import { keepProjects, project } from '../../node/project.ts';
import { compile } from '../behaviours/build.ts';

keepProjects();

const can = GCC.isMet() && (await whyNoVirtualTime()) === undefined;
const source = (name: string) => join(import.meta.dirname, name);

test.runIf(can).each([
  ['loads', ['-ldl']],
  ['is linked against', ['-DLINKED', '-L.', '-lvoidstar', '-Wl,-rpath,$ORIGIN']],
])("a false assertion fails the test if the program %s Antithesis's stub library", async (_, flags) => {
  const cwd = project({
    'app.test.mjs': `import { test } from 'momus/test';
test('app', ({ host }) => host('a').run('./app', './libvoidstar.so'));`,
  });
  compile(source('stub.c'), join(cwd, 'libvoidstar.so'), ['-shared', '-fPIC']);
  execFileSync('gcc', ['-o', 'app', source('app.c'), ...flags], { cwd });
  const { code, out } = await momus(
    'test',
    join(cwd, 'app.test.mjs'),
    '--seed',
    '1',
    '--store',
    join(cwd, '.momus'),
  );
  expect({ code, out }).toEqual({ code: 1, out: expect.stringContaining('sums are right') });
});
