// @module-tag slow
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { PROBE_SCRIPT } from '../../../src/cli/container/tracing.ts';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { ROOT } from '../../source-files.ts';

test.runIf(process.platform === 'linux')(
  'the script that checks a container for tracing runs with the built package',
  async () => {
    const { stdout } = await execa(process.execPath, ['-e', PROBE_SCRIPT, join(ROOT, 'dist/src')]);
    expect(JSON.parse(stdout) === true).toBe((await whyNoVirtualTime()) === undefined);
  },
);
