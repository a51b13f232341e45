import { logScale } from '../../../../nemeses/shared/log-scale.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import type { PlainParameters } from '../../../core/spec/plain-parameters.ts';
import type { Registry } from '../../../core/spec/registry.ts';
import { resolveSpec, type SystemTest } from '../../../core/spec/resolve.ts';
import { deploy } from '../../../core/world/deploy.ts';
import { SECOND } from '../../../core/world/nanos.ts';
import type { ProcessDeployment } from '../../../core/world/process-deployment.ts';
import { type RandomStream, randomOf, type Seed } from '../../../core/world/random.ts';
import { ownSettings } from '../../../core/world/server-parameters.ts';
import { drawFaults } from './draw-faults.ts';

/** Draws that a system may reject, such as a number of nodes that does not suit its topology, before the error is the user's. */
const TRIES = 8;

/** The test of one seed in a cell of a general campaign. It is an ordinary spec, which replays without the campaign. */
export function drawRun(cell: SystemTest, seed: Seed, registry: Registry): SystemTest {
  const { workload, systemParameters } = cell.spec;
  // Versions and the user's settings do not change the draw, so that two versions meet the same tests.
  const { version: _, settings: __, ...variant } = systemParameters;
  const random = randomOf(seed).fork(`general/${workload}/${JSON.stringify(variant)}`);
  for (let attempt = 1; ; attempt++) {
    try {
      return resolveSpec({ ...drawInput(cell, random.fork(String(attempt))), seed }, registry);
    } catch (error) {
      if (!(error instanceof UsageError) || attempt === TRIES) throw error;
    }
  }
}

function drawInput(cell: SystemTest, random: RandomStream) {
  const { spec, system, workload, workloadOptions, systemParameters: parameters } = cell;
  const options = { workload: spec.workload, bugs: new Set<string>(), parameters };
  const deployment = deploy(system, options).deployment as ProcessDeployment;
  const nodes = drawNodes(deployment, random.fork('nodes'));
  const load = random.fork('load');
  // A server that takes long to settle also takes long to fail over, so its faults must last longer.
  const slowness = Math.min(3, Math.max(1, (deployment.defaults?.settle ?? 0) / (10 * SECOND)));
  const needsQuiet =
    workloadOptions.guarantees.includes('eventual') || deployment.defaults?.settle !== undefined;
  const nemeses = drawFaults({
    random: random.fork('faults'),
    nodes,
    model: spec.model,
    operations: cell.operations ?? [],
    slowness,
  });
  // A single node has longer pauses between its faults, and its idle time is cheap.
  const stretch = nodes < 3 && nemeses.some(({ name }) => name !== 'maintenance') ? 2 : 1;
  const seconds = Math.round(stretch * slowness * logScale(load, 4, 12));
  return {
    system: spec.system,
    systemParameters: { ...spec.systemParameters, ...drawTunables(cell, random.fork('tunables')) },
    workload: spec.workload,
    workloadParameters: drawFrom(workload.shapes ?? {}, random.fork('shape'), 1),
    nemeses,
    nodes,
    concurrency: load.pick([6, 9, 12, 24]),
    // CPU time grows with the operations, so a run is either short and dense or long and sparse.
    rate: Math.ceil(logScale(load, 300, 1_200) / seconds),
    timeLimit: seconds * SECOND,
    timeout: Math.min(spec.timeout, load.pick([1, 2, 5]) * slowness * SECOND),
    // Healing already waits until every node is ready.
    settle: needsQuiet ? spec.settle : SECOND / 2,
    world: 'virtual',
  } as const;
}

/** Small clusters cost least, and have the fewest copies to hide a loss. */
function drawNodes({ nodes: { min, max, default: usual } }: ProcessDeployment, random: RandomStream): number {
  const three = Math.min(max, Math.max(min, 3));
  return random.chance(1 / 16) ? usual : random.pick([min, three]);
}

/** The parameter `settings`, with about half of the tunables that it does not set yet. */
function drawTunables({ system, systemParameters }: SystemTest, random: RandomStream): PlainParameters {
  if (system.tunables === undefined || !Object.hasOwn(system.parameters, 'settings')) return {};
  const given = ownSettings(systemParameters);
  const drawn = Object.entries(drawFrom(system.tunables, random, 0.5)).filter(([name]) =>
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
