import { test } from 'momus/test';
import { replicateAfterDeposal } from './scenario.mjs';

test.each(10)('a follower catches up after a deposed leader has purged its log', () =>
  replicateAfterDeposal({ purges: true }),
);
