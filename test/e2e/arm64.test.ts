// @module-tag slow
// @module-tag e2e
// @module-tag nightly
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../source-files.ts';
import { EMULATORS, SUPERUSER } from '../suite/requirements.ts';
import { Project, projects } from './project.ts';

const { installed } = projects();

/** Emulation is slow, so these are only the injected machine code and one table of behaviours. */
const TESTS = [
  'test/worlds/local/clock/arm64.test.ts',
  ...['machine-code', 'unstopped-calls', 'code/atomics', 'behaviours/behaviours'].map(
    (name) => `test/worlds/traced/${name}.test.ts`,
  ),
  '--testNamePattern=^(?!.*(Linux does (?!mistakes)|taken for a loop))',
];

test.runIf(SUPERUSER.isMet() && EMULATORS.isMet())(
  'programs are traced on an emulated arm64 machine',
  { timeout: 1_800_000 },
  async () => {
    const checkout = new Project(ROOT);
    const machine = join(installed().directory, 'arm64');
    await checkout.run(['scripts/arm64-machine.sh', 'make', machine]);
    const vitest = [
      'env',
      'CI=1',
      'NO_COLOR=1',
      'node',
      'node_modules/vitest/vitest.mjs',
      'run',
      '--testTimeout=900000',
    ];
    expect(await checkout.run(['scripts/arm64-machine.sh', 'run', machine, ...vitest, ...TESTS])).toMatch(
      /Tests +\d+ passed/,
    );
  },
);
