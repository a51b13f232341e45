// @module-tag slow
// @module-tag traced
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { inProject } from '../../cli/in-project.ts';
import { keepThreads } from '../../cli/keep-threads.ts';
import { projectWith } from '../hosts/project-with.ts';
import { keepProjects } from '../node/project.ts';
import { canBuild } from './behaviours/build.ts';
import { runProgram } from './run-program.ts';

keepProjects();
keepThreads();

const canTrace = (await whyNoVirtualTime()) === undefined;

/** Receives messages by polling with a timeout of zero, and prints how many it has received and the longest delay, µs. */
const POLLER = `
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>
static long micros(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}
int main(int count, char **args) {
  int ends[2], messages = atoi(args[1]), received = 0;
  long sent, longest = 0;
  pipe(ends);
  if (fork() == 0) {
    while (messages-- > 0) { usleep(50000); sent = micros(); write(ends[1], &sent, sizeof sent); }
    return 0;
  }
  for (struct pollfd input = {ends[0], POLLIN}; received < messages;) {
    if (poll(&input, 1, 0) == 0) continue;
    read(ends[0], &sent, sizeof sent);
    if (++received > 20 && micros() - sent > longest) longest = micros() - sent;
  }
  printf("%d %ld", received, longest);
}`;

/** A system whose server runs the poller, and whose requests fail after the first `served`. */
const systemOf = (served: number) => `
let requests = 0;
export const system = {
  name: 'poller',
  about: 'a server that polls',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: [], liveness: ['progress'] },
  serves: { echo: ['echo'] },
  deploy: () => ({
    nodes: { default: 1, min: 1, max: 1 },
    processes: () => [{ name: 'server', command: [import.meta.dirname + '/poller', '1000000'] }],
    ready: async () => true,
    newClient: () => ({
      async open() {},
      invoke: async ({ value }) => (++requests > ${served} ? { type: 'fail', error: 'no-leader' } : { type: 'ok', value }),
      async close() {},
    }),
  }),
};`;

function projectOf(files: Record<string, string> = {}): string {
  const folder = projectWith([], { 'poller.c': POLLER, ...files });
  execFileSync('gcc', ['-w', '-o', 'poller', 'poller.c'], { cwd: folder });
  return folder;
}

async function testServer(served: number) {
  const flags = '--world virtual --nemesis none --rate 20 --time-limit 2s --settle 1s';
  const folder = projectOf({ 'poller.mjs': systemOf(served) });
  return inProject(folder, 'test', 'poller.mjs', ...flags.split(' '));
}

describe.runIf(canTrace && canBuild)('a program that polls with a timeout of zero', () => {
  test('makes few calls, gets its input at once, and is deterministic', () => {
    const poller = join(projectOf(), 'poller');
    const { output, calls } = runProgram(1, poller, '100');
    const [received, longestDelay] = output.split(' ').map(Number);
    expect(received).toBe(100);
    // Virtual time: far less than a full pause of 4,000 µs.
    expect(longestDelay).toBeLessThan(1_000);
    expect(calls.length).toBeLessThan(30_000);
    expect(runProgram(1, poller, '100').calls).toEqual(calls);
  });

  test('is still a violation if it stops serving requests', async () => {
    const { code, text } = await testServer(30);
    expect(text).toContain('never-recovered');
    expect(code, text).toBe(1);
  });
});
