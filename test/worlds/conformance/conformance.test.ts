// @module-tag slow
// @module-tag serial
// @module-tag needs-tun
// @module-tag needs-fuse
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, test } from 'vitest';
import { FAULT_KINDS } from '../../../src/core/faults/kinds.ts';
import { SECOND } from '../../../src/core/world/nanos.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import type { World } from '../../../src/core/world/world.ts';
import { nodeCommand } from '../../../src/run/perform/node-command.ts';
import { clockSupport } from '../../../src/worlds/local/clock/support.ts';
import { whyNoFuseDisks } from '../../../src/worlds/local/disk/support.ts';
import { nodeProgramsDeployment } from '../../../src/worlds/local/nodes/deployment.ts';
import type { Transport } from '../../../src/worlds/local/nodes/task.ts';
import { whyNoLinuxWorld } from '../../../src/worlds/local/support.ts';
import { linuxWorld } from '../../../src/worlds/local/world.ts';
import { simWorld } from '../../../src/worlds/sim/world.ts';
import { CASES } from './cases.ts';
import { Laboratory } from './laboratory.ts';
import { PROBES } from './probe.ts';

// Every fault must do the same harm in every world: what src/core/faults says. Where the harm differs, the case says how.

/** Longer than a case waits for what must come; and every process of a world compiles itself anew where there is no build (ms). */
const PATIENCE = 300_000;

const NODES = ['n1', 'n2', 'n3'];

describe('in the simulator', () => {
  const cases = CASES.filter(({ only }) => only !== 'connections');
  test.each(cases.map((one) => [one.name, one] as const))('%s', async (_, { play }) => {
    const world = simWorld({ deployment: PROBES, nodes: NODES, random: randomOf('conformance') });
    await world.run(async () => {
      await world.start();
      await play(new Laboratory(world));
    });
    await world.stop();
  });
});

const clocks = whyNoLinuxWorld() === undefined ? await clockSupport() : 'no linux world';
const unsupported =
  whyNoLinuxWorld() ?? whyNoFuseDisks() ?? (typeof clocks === 'string' ? clocks : undefined);
const why = unsupported ?? 'as root';

describe.skipIf(unsupported !== undefined)(`in the linux world, by datagrams (${why})`, () => {
  inLinux(
    'udp',
    CASES.filter(({ only }) => only !== 'connections'),
  );
});

describe.skipIf(unsupported !== undefined)(`in the linux world, over connections (${why})`, () => {
  inLinux(
    'tcp',
    CASES.filter(({ only, local }) => only !== 'datagrams' && !local),
  );
});

/** All cases in one world, which is healed after each. */
function inLinux(transport: Transport, cases: typeof CASES): void {
  let world: World;
  let laboratory: Laboratory;

  beforeAll(async () => {
    const random = randomOf('conformance');
    world = await linuxWorld({
      system: 'probe',
      deployment: nodeProgramsDeployment({
        deployment: PROBES,
        command: nodeCommand(),
        system: fileURLToPath(new URL('probe.ts', import.meta.url)),
        workload: '',
        bugs: [],
        parameters: {},
        seed: 'conformance',
        transport,
        clock: 'libc',
      }),
      nodes: NODES,
      random,
      // What no case wants is not set up.
      faults: new Set(cases.some(({ local }) => local) ? FAULT_KINDS : ['network/reset' as const]),
      faultyClients: false,
      plainDisks: false,
      capture: false,
      folder: null,
      timeout: 5 * SECOND,
    });
    await world.start();
    laboratory = new Laboratory(world);
  }, PATIENCE);

  afterAll(async () => {
    await world?.stop();
  }, PATIENCE);

  test.each(cases.map((one) => [one.name, one] as const))(
    '%s',
    async (_, { play }) => {
      await world.run(() => play(laboratory));
      await world.healAll();
    },
    PATIENCE,
  );
}
