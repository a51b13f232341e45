// @module-tag slow
// @module-tag nightly
// @module-tag e2e

import { spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { expect, onTestFinished, test } from 'vitest';
import { GO, program, TRACING } from '../suite/requirements.ts';
import { projects } from './project.ts';

const { installed } = projects();

const RUNTIMES = {
  node: TRACING,
  java: program('javac', 'default-jdk-headless'),
  go: GO,
};

/** Keeps every CPU busy, and its caches cold, until the test ends. */
function loadMachine(): void {
  for (let i = 0; i < availableParallelism(); i++) {
    // A worker thread would take minutes to notice its termination in this loop.
    const loop = `for (const bytes = Buffer.alloc(1 << 26); process.ppid === ${process.pid}; ) bytes.reverse();`;
    const child = spawn(process.execPath, ['-e', loop], { stdio: 'ignore' });
    onTestFinished(() => void child.kill('SIGKILL'));
  }
}

for (const [runtime, requirement] of Object.entries(RUNTIMES))
  test.runIf(TRACING.isMet() && requirement.isMet())(
    `a large traced ${runtime} program has the same run on an idle and on a busy machine`,
    { timeout: 1_800_000 },
    async () => {
      const project = installed();
      if (runtime === 'node') await project.install('newman@6.2.2');
      project.copy('test/e2e/runtimes', '.');
      const verify = async (): Promise<string | undefined> => {
        const output = await project.momus(
          `test programs.mjs --test ${runtime} --seed 1 --verify-determinism`,
        );
        // A warning means that the program failed or was preempted.
        expect(output).not.toMatch(/^ *! /m);
        return /^✓ deterministic.*/m.exec(output)?.[0];
      };
      const idle = await verify();
      expect(idle).toMatch(/fingerprint \w{16}/);
      loadMachine();
      expect(await verify()).toBe(idle);
    },
  );
