// @module-tag slow
// @module-tag traced
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, test } from 'vitest';
import type { MachineOptions } from '../../../../src/worlds/traced/kernel/machine-options.ts';
import { GO, TRACING } from '../../../suite/requirements.ts';

describe.runIf(TRACING.isMet() && GO.isMet())('the sysmon thread of a Go server', () => {
  let directory: string;
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'momus-go-'));
    for (const name of ['idle', 'busy']) {
      const source = fileURLToPath(new URL(`${name}.go`, import.meta.url));
      execFileSync('go', ['build', '-ldflags=-s -w', '-o', join(directory, name), source]);
    }
    return () => rmSync(directory, { recursive: true });
  }, 120_000);

  type Options = Partial<MachineOptions> & { readonly testsPowerLoss?: boolean; readonly slow?: number };

  async function runGo(name: string, activity: string, { testsPowerLoss, slow = 0, ...options }: Options) {
    const { withMachine } = await import('../run-program.ts');
    const finished = withMachine(
      1,
      (machine, run) => {
        Object.defineProperty(machine, 'testsPowerLoss', { value: testsPowerLoss === true });
        machine.disk.policy = { ...machine.disk.policy, slow };
        return run(join(directory, name), activity);
      },
      { parksSysmon: true, fastPath: 'go', ...options },
    );
    expect(finished.code, finished.output).toBe(0);
    return finished;
  }

  const runIdle = (activity: string, parksSysmon = true) =>
    runGo('idle', activity, { parksSysmon, testsPowerLoss: true });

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

  test('lets other goroutines run during few ordinary syncs', async () => {
    const overtaken = Number((await runGo('busy', 'syncs', {})).output);
    expect(overtaken).toBeGreaterThan(3);
    expect(overtaken).toBeLessThan(40);
  });

  test.each([{ testsPowerLoss: true }, { slow: 1e6 }])(
    'does so during most syncs with %o',
    async (options) => {
      expect(Number((await runGo('busy', 'syncs', options)).output)).toBeGreaterThan(80);
    },
  );

  test('hands over with fewer stops on the fast path', { tags: ['needs-x64'] }, async ({ skip }) => {
    skip(process.arch !== 'x64');
    const slow = await runGo('busy', 'syncs', { testsPowerLoss: true, fastPath: 'files' });
    const fast = await runGo('busy', 'syncs', { testsPowerLoss: true });
    expect(fast.calls.length).toBeLessThan(0.75 * slow.calls.length);
  });

  test.each([1, 2])('loses no data or EOF on the fast path, with %i cores', async (cores) => {
    expect((await runGo('busy', 'echo', { cores })).output).toBe('15150');
  });
});
