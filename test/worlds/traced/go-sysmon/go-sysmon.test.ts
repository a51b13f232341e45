// @module-tag slow
// @module-tag traced
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, test } from 'vitest';
import { GO, TRACING } from '../../../suite/requirements.ts';

describe.runIf(TRACING.isMet() && GO.isMet())('the sysmon thread of a Go server', () => {
  let program: string;
  beforeAll(() => {
    const directory = mkdtempSync(join(tmpdir(), 'momus-go-'));
    program = join(directory, 'idle');
    execFileSync('go', [
      'build',
      '-ldflags=-s -w',
      '-o',
      program,
      fileURLToPath(new URL('idle.go', import.meta.url)),
    ]);
    return () => rmSync(directory, { recursive: true });
  }, 120_000);

  async function runIdle(activity: string, parksSysmon = true) {
    const { withMachine } = await import('../run-program.ts');
    const finished = withMachine(1, (_, run) => run('/usr/bin/env', 'GOMAXPROCS=1', program, activity), {
      parksSysmon,
    });
    expect(finished.code, finished.output).toBe(0);
    return finished;
  }

  test('keeps sleeping while the program is idle, and timers expire as before', async () => {
    const [parked, polling] = [await runIdle('none'), await runIdle('none', false)];
    expect(parked.calls.length).toBeLessThan(polling.calls.length * 0.6);
    expect(parked.took / polling.took).toBeCloseTo(1, 1);
  });

  test.each(['futex', 'epoll', 'sleep', 'spin', 'sync'])(
    'lets other goroutines run during a %s',
    async (activity) => {
      const virtualMicroseconds = Number((await runIdle(activity)).output);
      expect(virtualMicroseconds).toBeLessThan(35_000);
    },
  );
});
