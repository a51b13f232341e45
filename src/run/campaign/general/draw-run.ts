import { claimsConvergence, claimsSessions } from '../../../../workloads/guarantees/checkers-for.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import type { Cell } from '../../../core/spec/campaign/campaign.ts';
import type { Registry } from '../../../core/spec/registry.ts';
import { resolveSpec, type SystemTest } from '../../../core/spec/resolve.ts';
import { deploy } from '../../../core/world/deploy.ts';
import { SECOND } from '../../../core/world/nanos.ts';
import type { ProcessDeployment } from '../../../core/world/process-deployment.ts';
import { type RandomStream, randomOf, type Seed } from '../../../core/world/random.ts';
import { bootSeedOf } from '../../snapshots/boot.ts';
import { isCluster, SMALLEST_CLUSTER } from './cluster.ts';
import { drawNemeses } from './draw-faults.ts';
import { drawLoad } from './draw-load.ts';
import { drawParameters, drawValues } from './draw-parameters.ts';
import { type Kind, kindsOf } from './kinds.ts';

/** Draws that a system may reject, such as a number of nodes that does not suit its topology, before the error is the user's. */
const TRIES = 8;

/**
 * The kinds of run of a cell in a general campaign, and the test of each seed. That test is an ordinary spec, which replays without the
 * campaign. `given` names the user's parameters, which no draw may change.
 */
export function drawnRuns(
  cell: SystemTest,
  registry: Registry,
  given: readonly string[],
): Required<Pick<Cell, 'kinds' | 'kindOf' | 'draw'>> {
  const { system, spec, systemParameters } = cell;
  const options = { workload: spec.workload, bugs: new Set<string>(), parameters: systemParameters };
  const deployment = deploy(system, options).deployment as ProcessDeployment;
  // Versions and the user's settings do not change the draw, so that two versions meet the same tests.
  const { version: _, 'reference-version': __, settings: ___, ...variant } = spec.systemParameters;
  const name = `general/${spec.workload}/${JSON.stringify(variant)}`;
  const kinds = kindsOf(cell, deployment.nodes.max);
  // Consecutive seeds take these turns. Each cell has another order, so that a few seeds cover many kinds.
  const turns = randomOf(name).shuffle(kinds.flatMap((kind) => Array<Kind>(kind.weight).fill(kind)));
  const kindOf = (seed: Seed) => turns[numberOf(seed) % turns.length]!;

  const draw = (seed: Seed, attempt = 1): SystemTest => {
    const kind = kindOf(seed);
    const stream = `${name}/${attempt}`;
    const random = randomOf(seed).fork(stream);
    // Seeds that boot alike also get the same servers and clients, so that they share a snapshot.
    const boot = randomOf(bootSeedOf({ ...cell, spec: { ...spec, seed } })).fork(stream);
    const nodes = drawNodes(deployment, kind, boot.fork('nodes'));
    // With the default sizes of its logs, a server never needs a snapshot for a lagging node. A slow server has one boot for all kinds.
    const keepsDefaults = !(kind.holdsNodeBack && isCluster(nodes)) || system.slowStart === true;
    try {
      // Drawn parameters may enable further maintenance operations.
      const parameters = drawParameters(cell, { given, keepsDefaults }, boot.fork('tunables'));
      const tuned = resolveSpec({ ...spec, systemParameters: parameters }, registry) as SystemTest;
      const input = drawInput({ cell: tuned, deployment, kind, nodes }, random, boot);
      return resolveSpec({ ...input, seed }, registry);
    } catch (error) {
      if (!(error instanceof UsageError) || attempt === TRIES) throw error;
      return draw(seed, attempt + 1);
    }
  };
  return {
    kinds: new Map(kinds.map(({ name, weight }) => [name, weight / turns.length])),
    kindOf: (seed) => kindOf(seed).name,
    draw: (seed) => draw(seed),
  };
}

/** Maps a seed to a whole number. Consecutive numeric seeds get consecutive numbers. */
function numberOf(seed: Seed): number {
  const number = Number(seed);
  return Number.isSafeInteger(number) ? Math.abs(number) % 2 ** 32 : randomOf(seed).uint32();
}

/** Small clusters cost least, and have the fewest copies to hide a loss. */
function drawNodes({ nodes }: ProcessDeployment, { size }: Kind, random: RandomStream): number {
  if (!isCluster(size === 'fewest nodes' ? nodes.min : nodes.max)) return nodes.min;
  return Math.max(SMALLEST_CLUSTER, random.chance(1 / 16) ? nodes.default : nodes.min);
}

interface Subject {
  readonly cell: SystemTest;
  readonly deployment: ProcessDeployment;
  readonly kind: Kind;
  readonly nodes: number;
}

/** `boot` draws what must be known before the servers start. */
function drawInput({ cell, deployment, kind, nodes }: Subject, random: RandomStream, boot: RandomStream) {
  const { spec, system, workload, workloadOptions, operations = [] } = cell;
  // A server that takes long to settle also takes long to fail over, so its faults must last longer.
  const slowness = Math.min(3, Math.max(1, (deployment.defaults?.settle ?? 0) / (10 * SECOND)));
  const needsQuiet =
    claimsConvergence(workloadOptions) ||
    claimsSessions(workloadOptions) ||
    deployment.defaults?.settle !== undefined;
  const load = drawLoad(cell, { ...kind, nodes, slowness }, random.fork('load'), boot.fork('clients'));
  const machine = boot.fork('machine');
  const { beyondModel = false } = kind;
  return {
    system: spec.system,
    systemParameters: spec.systemParameters,
    workload: spec.workload,
    workloadParameters: drawValues(workload.shapes, random.fork('shape')),
    nemeses: drawNemeses(kind.nemeses, {
      random: random.fork('faults'),
      timeLimit: load.timeLimit,
      nodes,
      model: spec.model,
      beyondModel,
      operations,
      impossible: operations.filter((name) => nodes === 1 && deployment.maintenance?.[name]?.needsPeers),
      files: system.checksummedFiles,
      slowness,
    }),
    beyondModel,
    nodes,
    ...load,
    // Healing already waits until every node is ready.
    settle: needsQuiet ? spec.settle : SECOND / 2,
    // A slow system keeps the schedule of its shared boot.
    schedule: machine.chance(2 / 3) || (kind.needsStalls && !system.slowStart) ? 'stalls' : 'uniform',
    cores: machine.chance(1 / 8) ? 2 : 1,
    // A server that leaves its first files unsynced fails at every early power loss, which would hide its other bugs.
    syncAtStart: machine.chance(1 / 2),
    world: 'virtual',
  } as const;
}
