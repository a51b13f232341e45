// @module-tag slow
import { copyFileSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { MILLISECOND } from '../../../src/core/world/nanos.ts';
import { RunPool } from '../../../src/run/pool/run-pool.ts';
import type { JudgedRun } from '../../../src/run/pool/run-task.ts';
import { registryWith } from '../../../src/run/user-files/registry-with.ts';
import { ROOT } from '../../source-files.ts';
import { GCC, TRACING } from '../../suite/requirements.ts';
import { build } from '../../worlds/traced/behaviours/build.ts';
import { endOwnWorkers } from './processes.ts';

const can = TRACING.isMet() && GCC.isMet() && process.arch === 'x64';

const POWER_LOSS = {
  name: 'disk',
  parameters: { kinds: 'lose-unsynced', interval: '100ms', duration: '10ms' },
};

/** Returns a function that performs a run of mapped-files.c, always in the same worker process. */
async function runner(systemParameters: Record<string, string>) {
  await endOwnWorkers();
  // Each host has its own /tmp, so the files must be elsewhere.
  const folder = mkdtempSync(join(realpathSync(join(ROOT, 'node_modules')), '.mapped-files-'));
  const pool = new RunPool({ threads: 1 });
  onTestFinished(async () => {
    await pool.close();
    rmSync(folder, { recursive: true });
  });
  build('mapped-files', folder, import.meta.dirname);
  const system = join(folder, 'system.mjs');
  copyFileSync(join(import.meta.dirname, 'mapped-files.mjs'), system);
  return async (seed: number, keep: 'all' | 'failures') => {
    const timing = { rate: 20, settle: 0, timeLimit: 300 * MILLISECOND };
    const input = { system, seed, systemParameters, nemeses: [POWER_LOSS], ...timing };
    const { spec } = resolveSpec(input, await registryWith(input));
    const store = join(folder, 'store');
    const [result] = await pool.runInOneThread({ spec, seeds: [seed], store, untilInvalid: false, keep });
    expect(result).toMatchObject({ state: 'judged', outcome: { valid: true } });
    const { outcome, isFromSnapshot = false } = result as JudgedRun;
    return { fingerprint: outcome.fingerprint, isFromSnapshot };
  };
}

test.runIf(can).each([
  ['files that are mapped, open or unlinked', 'false', true],
  ['the executable, which prevents a snapshot', 'true', false],
])(
  'a run is the same after another run has changed %s',
  { tags: ['needs-x64'] },
  async (_, copy, isFromSnapshot) => {
    const run = await runner({ copy });
    await run(1, 'failures');
    // A run that is kept as a whole never uses a snapshot.
    expect(await run(2, 'failures')).toEqual({ ...(await run(2, 'all')), isFromSnapshot });
  },
);
