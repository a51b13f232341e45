import { test } from 'momus/test';
import { leadAfterSnapshot } from './scenario.mjs';

test.each(5)('a follower keeps its data if leaders never synchronize it from their log files', () =>
  leadAfterSnapshot('-Dzookeeper.snapshotSizeFactor=-1'),
);
