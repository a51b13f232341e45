// @module-tag slow
import { test } from 'vitest';
import { REDIS, TRACING } from '../suite/requirements.ts';
import { expectReplay } from './describe-trials.ts';

test("a failing run of the workload compare on a user's server replays", () => {
  expectReplay('counters-1', 'files');
});

test.runIf(TRACING.isMet() && REDIS.isMet())('a passing run of the workload compare on Redis replays', () => {
  expectReplay('redis-sentinel-1', 'redis');
});
