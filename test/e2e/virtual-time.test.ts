// @module-tag slow
// @module-tag e2e
import { test } from 'vitest';
import { ETCD, REDIS, TRACING } from '../suite/requirements.ts';
import { pinned, projects, wordsOf } from './project.ts';
import { unprivileged } from './unprivileged.ts';

const { installed } = projects();

test.runIf(TRACING.isMet() && ETCD.isMet())('an unprivileged user finds a stale read of etcd', async () => {
  const { home, momus } = unprivileged(installed());
  const args =
    'test etcd --world virtual --nodes 3 --param reads=serializable --workload register:keys=1,reads=10 --nemesis partition:kinds=one --time-limit 10s --fail-fast --seed 1 --no-report';
  await home.violation(args, 'stale-read', momus);
});

test.runIf(TRACING.isMet() && REDIS.isMet())(
  'Redis Cluster is deterministic for an unprivileged user',
  { tags: ['nightly'] },
  async () => {
    const project = installed();
    await project.install(pinned('ioredis'));
    const { home, momus } = unprivileged(project);
    const args =
      'test redis-cluster --world virtual --nemesis none --time-limit 2s --settle 1s --seed 1 --verify-determinism';
    await home.run([...momus, ...wordsOf(args)]);
  },
);
