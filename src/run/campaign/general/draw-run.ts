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
import { drawLoad } from './draw-load.ts';
import { type Choices, choicesOf, OF_PARAMETERS } from './factors.ts';
import { kindOf } from './kinds.ts';

/** Draws that a system may reject, such as a number of nodes that does not suit its topology, before the error is the user's. */
const TRIES = 8;

/**
 * The test of one seed in a cell of a general campaign. It is an ordinary spec, which replays without the campaign.
 * `given`: the user's parameters, of which the cell omits those that equal their defaults. `position`: see `RunIdentity`.
 */
export function drawRun(
  cell: SystemTest,
  seed: Seed,
  registry: Registry,
  { given, position }: { readonly given: PlainParameters; readonly position: number },
): SystemTest {
  const { workload, systemParameters } = cell.spec;
  // Versions and the user's settings do not change the draw, so that two versions meet the same tests.
  const { version: _, settings: __, ...variant } = systemParameters;
  const name = `${workload}/${JSON.stringify(variant)}`;
  const random = randomOf(seed).fork(`general/${name}`);
  // Seeds that boot alike also get the same servers and clients, so that they share a snapshot.
  const bootSeed = bootSeedOf({ ...cell, spec: { ...cell.spec, seed } });
  const boot = randomOf(bootSeed).fork(`general/${name}`);
  const deployment = deploymentOf(cell);
  for (let attempt = 1; ; attempt++) {
    try {
      const choices = choicesOf(cell, deployment.nodes, {
        name: `${name}/${attempt}`,
        position,
        seed,
        bootSeed,
      });
      // Drawn parameters may enable further maintenance operations.
      const tuned = resolveSpec(
        { ...cell.spec, systemParameters: parametersWith(cell, choices.tunables, Object.keys(given)) },
        registry,
      ) as SystemTest;
      const input = drawInput(
        { cell: tuned, deployment, ...choices },
        random.fork(`${attempt}`),
        boot.fork(`${attempt}`),
      );
      return resolveSpec({ ...input, seed }, registry);
    } catch (error) {
      if (!(error instanceof UsageError) || attempt === TRIES) throw error;
    }
  }
}

/** Returns a function that names the kind of the run that `drawRun` draws from a seed. */
export function runKinds(cell: SystemTest, position: number): (seed: Seed) => string {
  const { nodes } = deploymentOf(cell);
  return (seed) => kindOf(cell, nodes, seed, position).name;
}

function deploymentOf({ system, spec, systemParameters: parameters }: SystemTest): ProcessDeployment {
  const options = { workload: spec.workload, bugs: new Set<string>(), parameters };
  return deploy(system, options).deployment as ProcessDeployment;
}

interface Subject extends Choices {
  readonly cell: SystemTest;
  readonly deployment: ProcessDeployment;
}

/** `boot` draws what must be known before the servers start. */
function drawInput(
  { cell, deployment, troubles, siteKinds, hasOutage, isCluster, syncAtStart, shape }: Subject,
  random: RandomStream,
  boot: RandomStream,
) {
  const { spec, system, workloadOptions } = cell;
  const nodes = drawNodes(deployment, { isCluster, troubles }, boot.fork('nodes'));
  // A server that takes long to settle also takes long to fail over, so its faults must last longer.
  const slowness = Math.min(3, Math.max(1, (deployment.defaults?.settle ?? 0) / (10 * SECOND)));
  const needsQuiet =
    workloadOptions.guarantees.includes('eventual') || deployment.defaults?.settle !== undefined;
  const load = drawLoad(cell, { troubles, nodes, slowness }, random.fork('load'), boot.fork('clients'));
  const machine = boot.fork('machine');
  return {
    system: spec.system,
    systemParameters: spec.systemParameters,
    workload: spec.workload,
    workloadParameters: shape,
    nemeses: drawFaults({
      random: random.fork('faults'),
      troubles,
      siteKinds,
      hasOutage,
      timeLimit: load.timeLimit,
      nodes,
      model: spec.model,
      operations: cell.operations ?? [],
      files: system.checksummedFiles,
      slowness,
    }),
    beyondModel: troubles.includes('corruption'),
    nodes,
    ...load,
    // Healing already waits until every node is ready.
    settle: needsQuiet ? spec.settle : SECOND / 2,
    // A run without faults can only find races. A slow system keeps the schedule of its shared boot.
    schedule: machine.chance(2 / 3) || (troubles.length === 0 && !system.slowStart) ? 'stalls' : 'uniform',
    cores: machine.chance(1 / 8) ? 2 : 1,
    syncAtStart,
    world: 'virtual',
  } as const;
}

/** Small clusters cost least, and have the fewest copies to hide a loss. They reach the same sites as large ones. */
function drawNodes(
  { nodes }: ProcessDeployment,
  { isCluster, troubles }: Pick<Choices, 'isCluster' | 'troubles'>,
  random: RandomStream,
): number {
  if (!isCluster) return nodes.min;
  return Math.max(3, random.chance(1 / 16) && !troubles.includes('sites') ? nodes.default : nodes.min);
}

/** The parameters of the cell, with the tunables that they do not set yet. */
function parametersWith(
  { system, spec }: SystemTest,
  tunables: PlainParameters,
  fixed: readonly string[],
): PlainParameters {
  const drawn = Object.entries(tunables);
  const parameters = drawn.flatMap(([name, value]) =>
    name.startsWith(OF_PARAMETERS) ? [[name.slice(OF_PARAMETERS.length), value] as const] : [],
  );
  const all = {
    ...Object.fromEntries(parameters.filter(([name]) => !fixed.includes(name))),
    ...spec.systemParameters,
  };
  if (system.tunables === undefined || !Object.hasOwn(system.parameters, 'settings')) return all;
  const given = ownSettings(spec.systemParameters);
  const settings = drawn.filter(
    ([name]) => !name.startsWith(OF_PARAMETERS) && given.every(([other]) => other !== name),
  );
  return { ...all, settings: [...settings, ...given].map(([name, value]) => `${name}=${value}`).join(';') };
}
