import { test } from 'momus/test';
import { writeAtIsolatedLeader } from './scenario.mjs';

test.each(10)('a deposed leader that receives log entries acknowledges only committed writes', () =>
  writeAtIsolatedLeader({ compacts: false }),
);
