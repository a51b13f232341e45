// @module-tag slow
// @module-tag serial
// The rows of test/core/verdicts/matrix.ts that run in real time.
import { test } from 'vitest';
import { whyNoLinuxWorld } from '../../../../src/worlds/local/support.ts';
import {
  expectAllReported,
  expectSystemReports,
  RUNNERS,
  runsOnCommit,
  SPEC_ROWS,
} from '../../../core/verdicts/matrix.ts';
import { inWorld, nightlyUnless } from '../../../suite/tags.ts';

const runners = Object.keys(RUNNERS) as (keyof typeof RUNNERS)[];
const lacksLinux = whyNoLinuxWorld() !== undefined;

for (const world of ['linux', 'running'] as const)
  for (const runner of runners)
    test.skipIf(world === 'linux' && lacksLinux)(
      `no violation is lost in the ${world} world under ${runner}`,
      { timeout: 600_000, ...inWorld(world, nightlyUnless(runsOnCommit(world, runner))) },
      () => expectAllReported(world, runner),
    );

for (const [name, row] of Object.entries(SPEC_ROWS))
  if (typeof row !== 'string' && !/^(sim|virtual) /.test(name))
    test.skipIf(name.startsWith('linux') && lacksLinux)(
      `no violation is lost in a spec test: ${name}`,
      inWorld(name.split(' ')[0]!),
      () => expectSystemReports(...row),
    );
