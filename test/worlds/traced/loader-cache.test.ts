// @module-tag slow
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../../source-files.ts';
import { GCC, PID_NAMESPACES, TRACING } from '../../suite/requirements.ts';
import { project } from '../node/project.ts';
import { compile } from './behaviours/build.ts';

/** Runs a test with one cache, and replays it with a larger cache. The mounts are private to the script's namespace. */
const SCRIPT = `
mount --bind lib /usr/local/lib
mount -t tmpfs none /var/cache
/sbin/ldconfig -X -C small /usr/local/lib
for i in $(seq 200); do cp lib/libown.so lib/libunrelated$i.so; done
/sbin/ldconfig -X -C large /usr/local/lib
mount --bind small /etc/ld.so.cache
"$@" test ./own.test.mjs --seed 1 --world virtual --no-report
mount --bind large /etc/ld.so.cache
"$@" replay .momus/runs/*`;

test.runIf([TRACING, GCC, PID_NAMESPACES].every((one) => one.isMet()))(
  'installing unrelated libraries does not change a run, which still finds libraries through the cache',
  () => {
    const cwd = project({
      'lib/own.c': 'int own;',
      'main.c': `#include <dlfcn.h>
#include <stdio.h>
int main(void) { printf("%p %p", dlsym(dlopen("libown.so", RTLD_NOW), "own"), printf); }`,
      'own.test.mjs': `import { test } from 'momus/test';
test('own', async ({ host, record, always }) => {
  const addresses = await record('addresses', null, async () => (await host('box').run('./main')).stdout);
  always('the library loads', addresses.startsWith('0x'));
});`,
    });
    compile(join(cwd, 'lib/own.c'), join(cwd, 'lib/libown.so'), ['-shared', '-fPIC']);
    compile(join(cwd, 'main.c'), join(cwd, 'main'));
    const momus = [process.execPath, join(ROOT, 'dist/src/cli/main.js')];
    const out = execFileSync('unshare', ['--mount', 'sh', '-ec', SCRIPT, 'sh', ...momus], {
      cwd,
      encoding: 'utf8',
    });
    const sizeOf = (name: string) => readFileSync(join(cwd, name)).length;
    expect(sizeOf('large') - sizeOf('small')).toBeGreaterThan(4_096);
    expect(out).toContain('✓ the same run');
  },
);
