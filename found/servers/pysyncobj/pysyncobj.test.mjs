import { test } from 'momus/test';
import { writeAtIsolatedLeader } from './scenario.mjs';

test.each(10)('a deposed leader that receives a snapshot acknowledges only committed writes', () =>
  writeAtIsolatedLeader({ compacts: true }),
);
