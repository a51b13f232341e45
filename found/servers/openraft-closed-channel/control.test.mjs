import { test } from 'momus/test';
import { returnWithHigherVote } from './scenario.mjs';

test.each(10)('a leader survives a higher vote of a follower that needs only log entries', () =>
  returnWithHigherVote({ purges: false }),
);
