// @module-tag slow
// @module-tag traced
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { inProject } from '../../cli/in-project.ts';
import { inShell } from '../../cli/in-shell.ts';
import { keepThreads } from '../../cli/keep-threads.ts';
import { projectWith } from '../hosts/project-with.ts';
import { keepProjects } from '../node/project.ts';
import { canBuild } from './behaviours/build.ts';

keepProjects();
keepThreads();

const canTrace = (await whyNoVirtualTime()) === undefined;

/** A project with a system whose only server runs this shell script. */
function projectOf(script: string, deployment = ''): string {
  return projectWith([], {
    'shell.mjs': `
export const system = {
  name: 'shell',
  about: 'a shell script',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: [], liveness: [] },
  serves: { echo: ['echo'] },
  deploy: () => ({
    nodes: { default: 1, min: 1, max: 1 },
    startsWithin: 60e9,
    processes: () => [{ name: 'server', command: ['sh', '-c', ${JSON.stringify(script)}] }],
    ready: async () => true,
    newClient: () => ({ async open() {}, invoke: async ({ value }) => ({ type: 'ok', value }), async close() {} }),
    ${deployment}
  }),
};`,
  });
}

const FLAGS = ['shell.mjs', '--world', 'virtual', '--nemesis', 'none', '--rate', '1', '--time-limit', '60s'];
const CRASHES = 'sleep 0.1; echo "panic: bad page $$" >&2; exit 2';

describe.runIf(canTrace)('a run wastes no CPU time', () => {
  test('a server that crashes in the same way at each restart ends the run', async () => {
    const { code, text } = await inProject(projectOf(CRASHES), 'test', ...FLAGS);
    expect(text).toContain('n1 crashed 3 times');
    expect(text).toContain('when the checker "crashes" found a violation');
    expect(text).toContain('ended the run before its final reads');
    expect(code).toBe(1);
  });

  test('a loop that only opens a file is named, and ends the run at the budget', async () => {
    const { code, text } = await inShell(
      projectOf('while :; do : >file; done'),
      { MOMUS_MAX_CALLS: '6000' },
      'test',
      ...FLAGS,
    );
    expect(text).toMatch(/momus: note: virtual time barely advances: .*? 100 % of them \w*sh on host n1/);
    expect(text).toContain('exceeds the budget of 6,000 calls beyond 50,000 per second');
    expect(code).not.toBe(0);
  });

  test('the children of a server are reaped, whether they still run or have ended', async () => {
    const { adoptOrphans } = await import('../../../src/worlds/traced/trace/subreaper.ts');
    const stopAdopting = adoptOrphans();
    const folder = projectOf('sleep 1 & sleep 1000 & exec sleep 1000');
    const { text } = await inShell(folder, {}, 'test', ...FLAGS).finally(stopAdopting);
    expect(text).toContain('✓ valid');
    const adopted = readdirSync('/proc/self/task')
      .flatMap((thread) => readFileSync(`/proc/self/task/${thread}/children`, 'latin1').match(/\d+/g) ?? [])
      .map((pid) => readFileSync(`/proc/${pid}/comm`, 'latin1').trim());
    expect(adopted).not.toContain('sleep');
  });
});

/** As Go's runtime does, a monitor thread polls while another thread syncs a file. */
const MONITOR = `
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>
static volatile int polls;
static void *monitor(void *unused) { for (;;) { usleep(20); polls++; } }
int main(void) {
  pthread_t thread;
  pthread_create(&thread, 0, monitor, 0);
  int fd = open("log", O_CREAT | O_WRONLY, 0600), least = 1000;
  for (int i = 0; i < 20; i++) {
    usleep(1000);
    write(fd, "x", 1);
    int before = polls;
    fdatasync(fd);
    if (polls - before < least) least = polls - before;
  }
  printf("%d", least);
}`;

test.runIf(canTrace && canBuild)('a polling thread wakes twice during each sync', async () => {
  const folder = projectWith([], {
    'monitor.c': MONITOR,
    'monitor.test.mjs': `
import assert from 'node:assert/strict';
import { test } from 'momus/test';
test('polls', async ({ host }) => assert.equal((await host('a').run('./monitor')).stdout, '2'));`,
  });
  execFileSync('gcc', ['-w', '-pthread', '-o', 'monitor', 'monitor.c'], { cwd: folder });
  const { code, text } = await inProject(folder, 'test', 'monitor.test.mjs', '--runs', '1');
  expect(code, text).toBe(0);
});
