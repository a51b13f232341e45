// @module-tag slow
// @module-tag traced
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { momus } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { ROOT } from '../../source-files.ts';

const temporary = temporaryFolder();
const canRun = existsSync('/usr/bin/python3') && (await whyNoVirtualTime()) === undefined;

test.runIf(canRun)(
  'the sharded store survives partitions between roles, and the losses that its roles tolerate',
  async () => {
    const nemeses = [
      'kill:restart=no,interval=500ms,duration=0s',
      'partition:between=shard/coordinator,interval=500ms,duration=500ms',
    ].flatMap((nemesis) => ['--nemesis', nemesis]);
    const { code, out } = await momus(
      'test',
      join(ROOT, 'examples/roles/sharded.mjs'),
      ...nemeses,
      '--time-limit',
      '3s',
      '--seed',
      '1',
      '--store',
      temporary('store'),
    );
    expect(out).toContain('guarantees checked: linearizable, majority-progress');
    expect(code).toBe(0);
  },
);
