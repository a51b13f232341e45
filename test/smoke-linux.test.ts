// @module-tag slow
// @module-tag gate
import { test } from 'vitest';
import { whyNoLinuxWorld } from '../src/worlds/local/support.ts';
import { functionTests } from './smoke.ts';

test.runIf(whyNoLinuxWorld() === undefined)('a test runs in the linux world', { tags: ['needs-tun'] }, () =>
  functionTests('linux'),
);
