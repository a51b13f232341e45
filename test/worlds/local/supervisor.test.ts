// @module-tag slow
// @module-tag serial
// @module-tag needs-tun
import { describe, expect, test } from 'vitest';
import { SECOND } from '../../../src/core/world/nanos.ts';
import type { ProcessDeployment } from '../../../src/core/world/process-deployment.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import type { Observation, World } from '../../../src/core/world/world.ts';
import { whyNoFuseDisks } from '../../../src/worlds/local/disk/support.ts';
import { whyNoLinuxWorld } from '../../../src/worlds/local/support.ts';
import { type LinuxOptions, linuxWorld } from '../../../src/worlds/local/world.ts';

const unsupported = whyNoLinuxWorld();

/** A world whose nodes run a shell script. */
function worldOf(
  script: string,
  deployment: Partial<ProcessDeployment> = {},
  options: Partial<LinuxOptions> = {},
): Promise<World> {
  return linuxWorld({
    system: 'ending',
    deployment: {
      requires: [],
      nodes: { default: 2, min: 2, max: 2 },
      startsWithin: 20 * SECOND,
      processes: ({ data }) => [{ name: 'server', command: ['sh', '-c', script, data] }],
      ready: async () => true,
      newClient() {
        throw new Error('nobody asks for one');
      },
      ...deployment,
    },
    nodes: ['n1', 'n2'],
    random: randomOf(1),
    faults: new Set(),
    faultyClients: false,
    plainDisks: true,
    capture: false,
    folder: null,
    timeout: SECOND,
    ...options,
  });
}

/** The first end of a server of this node from now on, with this code or any. */
function endOf(world: World, node: string, code?: number, expected?: string): Promise<Observation> {
  return new Promise((resolve) => {
    world.observe?.((observation) => {
      const value = observation.value as { code?: number; expected?: string } | null;
      if (observation.f !== 'process/exit' || observation.node !== node) return;
      if (code === undefined || (value?.code === code && value.expected === expected)) resolve(observation);
    });
  });
}

describe.skipIf(unsupported !== undefined)(`a supervisor (${unsupported ?? 'as root'})`, () => {
  test('starts a server that ended by itself again, but not one that was killed meanwhile', async () => {
    const world = await worldOf('sleep 0.1');
    const seen: Observation[] = [];
    const when = (f: string, node: string, times = 1) =>
      new Promise<void>((resolve) => {
        world.observe?.((observation) => {
          seen.push(observation);
          if (observation.f === f && observation.node === node && --times === 0) resolve();
        });
      });
    const ended = when('process/exit', 'n1');
    const again = when('process/restart', 'n2', 2);
    try {
      await world.start();
      await ended;
      expect(await world.inject({ kind: 'process/kill', node: 'n1', forever: true })).toBe('was dead');
      await again;
      expect(seen.filter(({ f, node }) => f === 'process/restart' && node === 'n1')).toEqual([]);
    } finally {
      await world.stop();
    }
  });

  test('says which ends nobody is to blame for, because the server was made to end so', async () => {
    const world = await worldOf('echo "no peers"; sleep 0.1; exit 4', {
      mayEnd: [{ says: /no peers/, because: 'it ends where it has no peers' }],
    });
    const ended = endOf(world, 'n1');
    try {
      await world.start();
      const error = 'it last printed: no peers';
      const value = { process: 'server', code: 4, signal: null, log: ['no peers'] };
      expect(await ended).toEqual({
        f: 'process/exit',
        node: 'n1',
        error,
        value: { ...value, expected: 'it ends where it has no peers', excuse: 'permitted' },
      });
    } finally {
      await world.stop();
    }
  });

  test('blames the first process of a node that ends, not those that end because of it', async () => {
    const world = await worldOf('', {
      processes: ({ home }) => [
        { name: 'store', command: ['sh', '-c', 'sleep 0.1; touch $0/gone; exit 4', home] },
        {
          name: 'proxy',
          command: ['sh', '-c', 'until [ -e $0/gone ]; do sleep 0.02; done; sleep 0.2; exit 5', home],
        },
      ],
    });
    const [store, proxy] = [endOf(world, 'n1', 4), endOf(world, 'n1', 5, 'store had ended before it')];
    try {
      await world.start();
      await Promise.all([store, proxy]);
    } finally {
      await world.stop();
    }
  });

  test.skipIf(whyNoFuseDisks() !== undefined)(
    'says which ends nobody is to blame for, because the disk was full',
    { tags: ['needs-fuse'] },
    async () => {
      const script = 'echo 1 > $0/file || exit 6; sleep 0.1; exit 5';
      const world = await worldOf(script, {}, { plainDisks: false, faults: new Set(['disk/enospc']) });
      const before = endOf(world, 'n1', 5);
      try {
        await world.start();
        await before;
        const full = endOf(world, 'n1', 6, 'its disk was full (disk/enospc)');
        const other = endOf(world, 'n2', 5);
        await world.inject({ kind: 'disk/enospc', node: 'n1' });
        await Promise.all([full, other]);
        // Who has met the full disk may still die of it; whoever is started later may not.
        const healed = endOf(world, 'n1', 5);
        await world.inject({ kind: 'disk/heal', node: 'n1' });
        await healed;
      } finally {
        await world.stop();
      }
    },
  );
});
