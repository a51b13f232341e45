// @module-tag slow
// @module-tag serial
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { networkGroup } from '../../../src/worlds/local/process/node-group.ts';
import { whyNoLinuxWorld } from '../../../src/worlds/local/support.ts';

const unsupported = whyNoLinuxWorld();
const name = `momus-test-${process.pid}`;

test.skipIf(unsupported !== undefined)(
  `where there are no control groups, servers that clear their environment are still paused and killed (${unsupported ?? 'as root'})`,
  { tags: ['needs-tun'], timeout: 60_000 },
  async () => {
    await execa('ip', ['netns', 'add', name]);
    try {
      const group = networkGroup(`/run/netns/${name}`);
      const server = execa(
        'nsenter',
        [`--net=/run/netns/${name}`, 'env', '-i', '/bin/sh', '-c', 'sleep 1000; :'],
        {
          reject: false,
        },
      );
      // The shell, and what it has started.
      await expect.poll(() => group.pids().length, { timeout: 30_000 }).toBe(2);
      await group.freeze();
      await group.thaw();
      await group.kill();
      expect(group.pids()).toEqual([]);
      expect((await server).signal).toBe('SIGKILL');
    } finally {
      await execa('ip', ['netns', 'delete', name]);
    }
  },
);
