// @module-tag slow
// @module-tag traced
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { GCC, TRACING } from '../../../suite/requirements.ts';
import { build } from '../behaviours/build.ts';
import { withMachine } from '../run-program.ts';

describe.runIf(TRACING.isMet() && GCC.isMet())('kernel AIO', () => {
  let folder: string;
  let writer: string;
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'momus-test-'));
    writer = build('writer', folder, import.meta.dirname);
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  test('makes a write durable only when a sync of it has completed', () => {
    withMachine(1, (machine, run) => {
      expect(run(writer).output).toBe('4096 4096 4096 0 4096 0 ');
      // Let the time of the last request pass: its process has ended, so its sync never completes.
      run('/usr/bin/sleep', '0.1');
      machine.kill(false);
      machine.disk.losePower('lost');
      expect(run(writer, 'read').output).toBe(
        'O_DSYNC:kept RWF_SYNC:kept fdsync:kept buffered:lost in-flight:lost ',
      );
    });
  });

  test('reports the errors of a failing disk in its events', () => {
    withMachine(1, (machine, run) => {
      machine.disk.policy = { ...machine.disk.policy, eio: 1, eioShare: 1 };
      expect(run(writer).output).toBe('-5 -5 4096 -5 4096 0 ');
      expect(machine.diskErrors.failedCalls.ioErrorAt).not.toBeNull();
    });
  });

  test('reports a full disk in its events', () => {
    withMachine(1, (machine, run) => {
      run(writer, 'create');
      machine.disk.policy = { ...machine.disk.policy, full: true };
      expect(run(writer).output).toMatch(/^-28 -28 -28 /);
    });
  });
});
