import { UsageError } from '../../../core/errors/usage-error.ts';
import type { PlainParameters } from '../../../core/spec/plain-parameters.ts';
import type { Registry } from '../../../core/spec/registry.ts';
import { resolveSpec, type SystemTest } from '../../../core/spec/resolve.ts';
import { deploy } from '../../../core/world/deploy.ts';
import { SECOND } from '../../../core/world/nanos.ts';
import type { ProcessDeployment } from '../../../core/world/process-deployment.ts';
import { type RandomStream, randomOf, type Seed } from '../../../core/world/random.ts';
import { ownSettings } from '../../../core/world/server-parameters.ts';
import { bootSeedOf } from '../../snapshots/boot.ts';
import { drawFaults } from './draw-faults.ts';
import { drawLoad, isTransactional } from './draw-load.ts';
import { type ChosenTheme, themeOf } from './themes.ts';

/** Draws that a system may reject, such as a number of nodes that does not suit its topology, before the error is the user's. */
const TRIES = 8;

/** The test of one seed in a cell of a general campaign. It is an ordinary spec, which replays without the campaign. */
export function drawRun(cell: SystemTest, seed: Seed, registry: Registry): SystemTest {
  const { workload, systemParameters } = cell.spec;
  // Versions and the user's settings do not change the draw, so that two versions meet the same tests.
  const { version: _, settings: __, ...variant } = systemParameters;
  const name = `${workload}/${JSON.stringify(variant)}`;
  const random = randomOf(seed).fork(`general/${name}`);
  // Seeds that boot alike also get the same servers and clients, so that they share a snapshot.
  const boot = randomOf(bootSeedOf({ ...cell, spec: { ...cell.spec, seed } })).fork(`general/${name}`);
  const options = { workload, bugs: new Set<string>(), parameters: cell.systemParameters };
  const deployment = deploy(cell.system, options).deployment as ProcessDeployment;
  const chosen = themeOf({
    cell: name,
    seed,
    nodes: deployment.nodes,
    isCorruptible: cell.system.checksummedFiles !== undefined,
    isTransactional: isTransactional(cell),
    isCumulative: cell.system.serves[workload]!.includes('add'),
  });
  for (let attempt = 1; ; attempt++) {
    try {
      const input = drawInput(
        { cell, deployment, ...chosen },
        random.fork(`${attempt}`),
        boot.fork(`${attempt}`),
      );
      return resolveSpec({ ...input, seed }, registry);
    } catch (error) {
      if (!(error instanceof UsageError) || attempt === TRIES) throw error;
    }
  }
}

interface Subject extends ChosenTheme {
  readonly cell: SystemTest;
  readonly deployment: ProcessDeployment;
}

/** `boot` draws what must be known before the servers start. */
function drawInput(
  { cell, deployment, theme, isCluster }: Subject,
  random: RandomStream,
  boot: RandomStream,
) {
  const { spec, system, workload, workloadOptions } = cell;
  const nodes = drawNodes(deployment, isCluster, boot.fork('nodes'));
  // A server that takes long to settle also takes long to fail over, so its faults must last longer.
  const slowness = Math.min(3, Math.max(1, (deployment.defaults?.settle ?? 0) / (10 * SECOND)));
  const needsQuiet =
    workloadOptions.guarantees.includes('eventual') || deployment.defaults?.settle !== undefined;
  const machine = boot.fork('machine');
  // With the default sizes of its logs, a server never needs a snapshot for a lagging node.
  const tuned = theme.includes('lag') && !system.slowStart ? 1 : 3 / 4;
  return {
    system: spec.system,
    systemParameters: { ...spec.systemParameters, ...drawTunables(cell, boot.fork('tunables'), tuned) },
    workload: spec.workload,
    workloadParameters: drawFrom(workload.shapes ?? {}, random.fork('shape'), 1),
    nemeses: drawFaults({
      random: random.fork('faults'),
      theme,
      nodes,
      model: spec.model,
      operations: cell.operations ?? [],
      files: system.checksummedFiles,
      slowness,
    }),
    beyondModel: theme.includes('corruption'),
    nodes,
    ...drawLoad(cell, { theme, nodes, slowness }, random.fork('load'), boot.fork('clients')),
    // Healing already waits until every node is ready.
    settle: needsQuiet ? spec.settle : SECOND / 2,
    // A run without faults can only find races. A slow system keeps the schedule of its shared boot.
    schedule: machine.chance(2 / 3) || (theme.length === 0 && !system.slowStart) ? 'stalls' : 'uniform',
    cores: machine.chance(1 / 8) ? 2 : 1,
    world: 'virtual',
  } as const;
}

/** Small clusters cost least, and have the fewest copies to hide a loss. */
function drawNodes({ nodes }: ProcessDeployment, isCluster: boolean, random: RandomStream): number {
  if (!isCluster) return nodes.min;
  return Math.max(3, random.chance(1 / 16) ? nodes.default : nodes.min);
}

/** The parameter `settings`, with this share of the tunables that it does not set yet. */
function drawTunables(
  { system, systemParameters }: SystemTest,
  random: RandomStream,
  share: number,
): PlainParameters {
  if (system.tunables === undefined || !Object.hasOwn(system.parameters, 'settings')) return {};
  const given = ownSettings(systemParameters);
  const drawn = Object.entries(drawFrom(system.tunables, random, share)).filter(([name]) =>
    given.every(([other]) => other !== name),
  );
  return { settings: [...drawn, ...given].map(([name, value]) => `${name}=${value}`).join(';') };
}

function drawFrom(
  choices: Readonly<Record<string, readonly (string | number)[]>>,
  random: RandomStream,
  probability: number,
): PlainParameters {
  return Object.fromEntries(
    Object.entries(choices).flatMap(([name, values]) => {
      const own = random.fork(name);
      return values.length > 0 && own.chance(probability) ? [[name, own.pick(values)]] : [];
    }),
  );
}
