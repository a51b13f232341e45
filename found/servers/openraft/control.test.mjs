import { test } from 'momus/test';
import { replicateAfterDeposal } from './scenario.mjs';

test.each(10)('a follower catches up if the deposed leader keeps its log', () =>
  replicateAfterDeposal({ purges: false }),
);
