import { test } from 'momus/test';
import { leadAfterSnapshot } from './scenario.mjs';

test.each(5)('a follower keeps its data under a leader that caught up from a snapshot', () =>
  leadAfterSnapshot(),
);
