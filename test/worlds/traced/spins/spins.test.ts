import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { MILLISECOND } from '../../../../src/core/world/nanos.ts';
import { virtualSupport } from '../../../../src/worlds/traced/support.ts';
import { build, canBuild } from '../behaviours/build.ts';
import { withMachine } from '../run-program.ts';

const can = canBuild && (await virtualSupport()) === true;
const folder = mkdtempSync(join(tmpdir(), 'momus-spins-'));
const program = can ? build('spins', folder, import.meta.dirname) : '';
afterAll(() => rmSync(folder, { recursive: true }));

function wait(loop: string) {
  const spun: string[] = [];
  return { ...withMachine(1, (_, run) => run(program, loop), { onSpin: (name) => spun.push(name) }), spun };
}

test.runIf(can).each(['long', 'clock_gettime', 'gettimeofday'])(
  'a thread that waits for another in a %s loop is preempted at the same points in each run',
  (loop) => {
    const first = wait(loop);
    expect(first).toMatchObject({ code: 0, spun: [] });
    expect(first.took).toBeLessThan(100 * MILLISECOND);
    expect(wait(loop)).toEqual(first);
  },
);
