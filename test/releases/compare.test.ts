// @module-tag slow
// Runs of the workload `compare`: a failure of a user's server, and a pass of Redis.
import { REDIS, TRACING } from '../suite/requirements.ts';
import { keepWarm } from '../suite/warm-commands.ts';
import { describeReplay } from './describe-replay.ts';

keepWarm();

const canRun = TRACING.isMet() && REDIS.isMet();

describeReplay('0.5.0', 'counters-1', { like: 'files' });
describeReplay('0.6.0', 'counters-1', { like: 'files' });
describeReplay('0.5.0', 'redis-sentinel-1', {
  like: 'redis',
  canRun,
  loaderCachePages: 10,
  tags: ['nightly'],
});
describeReplay('0.6.0', 'redis-sentinel-1', { like: 'redis', canRun, loaderCachePages: 10 });
describeReplay('0.7.0', 'counters-1', { like: 'files', tags: ['nightly'] });
describeReplay('0.7.0', 'redis-sentinel-1', {
  like: 'redis',
  canRun,
  loaderCachePages: 10,
  tags: ['nightly'],
});
