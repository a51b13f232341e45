// @module-tag slow
// @module-tag e2e
import { test } from 'vitest';
import { REDIS, TRACING } from '../suite/requirements.ts';
import { pinned, projects, wordsOf } from './project.ts';
import { unprivileged } from './unprivileged.ts';

const { installed } = projects();

test.runIf(TRACING.isMet() && REDIS.isMet())(
  'Redis Cluster is deterministic for an unprivileged user',
  async () => {
    const project = installed();
    await project.install(pinned('ioredis'));
    const { home, momus } = unprivileged(project);
    const args =
      'test redis-cluster --world virtual --nemesis none --rate 20 --time-limit 1s --settle 0s --seed 1 --verify-determinism';
    await home.run([...momus, ...wordsOf(args)]);
  },
);
