import { UsageError } from '../../../core/errors/usage-error.ts';
import type { FaultKind } from '../../../core/faults/fault.ts';
import type { Cell } from '../../../core/spec/campaign/campaign.ts';
import type { Registry } from '../../../core/spec/registry.ts';
import { resolveSpec, type SystemTest } from '../../../core/spec/resolve.ts';
import { logScale } from '../../../core/world/log-scale.ts';
import { SECOND } from '../../../core/world/nanos.ts';
import type { ProcessDeployment } from '../../../core/world/process-deployment.ts';
import { type RandomStream, randomOf, type Seed } from '../../../core/world/random.ts';
import { COMPARE } from '../../../core/world/server-api.ts';
import { bootSeedOf } from '../../snapshots/boot.ts';
import { isPath } from '../../user-files/user-module.ts';
import { isCluster, isWeaklyConsistent, SMALLEST_CLUSTER, type Subject, slownessOf } from './cluster.ts';
import { drawNemeses } from './draw-faults.ts';
import { drawLoad } from './draw-load.ts';
import { drawParameters, drawValues } from './draw-parameters.ts';
import type { FailoverProbe } from './failover-probe.ts';
import { type Kind, kindsOf, sharesOf } from './kinds.ts';
import { withoutFaults } from './without-faults.ts';

/** Draws that a system may reject, such as a number of nodes that does not suit its topology, before the error is the user's. */
const TRIES = 8;

/** The smallest cluster in which a minority has more than one node. */
const LARGE_CLUSTER = 5;

/**
 * The kinds of run of a cell in a general campaign, and the test of each seed. That test is an ordinary spec, which replays without the
 * campaign. `given` names the user's parameters, which no draw may change.
 */
export function drawnRuns(
  subject: Subject,
  registry: Registry,
  given: readonly string[],
  failover: FailoverProbe,
): Required<Pick<Cell, 'kinds' | 'kindOf' | 'draw' | 'failover'>> {
  const { cell, deployment } = subject;
  const { system, spec } = cell;
  // Versions and the user's settings do not change the draw, so that two versions meet the same tests.
  const { version: _, 'reference-version': __, settings: ___, ...variant } = spec.systemParameters;
  const name = `general/${spec.workload}/${JSON.stringify(variant)}`;
  const kinds = kindsOf(subject);
  // Consecutive seeds take these turns. Each cell has another order, so that a few seeds cover many kinds.
  const turns = randomOf(name).shuffle(kinds.flatMap((kind) => Array<Kind>(kind.weight).fill(kind)));
  const kindOf = (seed: Seed) => turns[numberOf(seed) % turns.length]!;

  const draw = (seed: Seed, avoided: ReadonlySet<FaultKind>, attempt = 1): SystemTest => {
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
      const input = drawInput({ cell: tuned, deployment, kind, nodes, failover }, random, boot);
      return resolveSpec({ ...input, nemeses: withoutFaults(input.nemeses, avoided), seed }, registry);
    } catch (error) {
      if (!(error instanceof UsageError) || attempt === TRIES) throw error;
      return draw(seed, avoided, attempt + 1);
    }
  };
  return {
    kinds: sharesOf(kinds, subject),
    kindOf: (seed) => kindOf(seed).name,
    draw: (seed, avoided = new Set()) => draw(seed, avoided),
    failover,
  };
}

/** Maps a seed to a whole number. Consecutive numeric seeds get consecutive numbers. */
function numberOf(seed: Seed): number {
  const number = Number(seed);
  return Number.isSafeInteger(number) ? Math.abs(number) % 2 ** 32 : randomOf(seed).uint32();
}

/** Small clusters cost least, and have the fewest copies to hide a loss. */
function drawNodes(
  { nodes }: ProcessDeployment,
  { size, largeShare = 1 / 16 }: Kind,
  random: RandomStream,
): number {
  if (!isCluster(size === 'fewest nodes' ? nodes.min : nodes.max)) return nodes.min;
  const large = Math.max(nodes.default, nodes.max >= LARGE_CLUSTER ? LARGE_CLUSTER : 0);
  return Math.max(SMALLEST_CLUSTER, random.chance(largeShare) ? large : nodes.min);
}

interface Drawn extends Subject {
  readonly failover: FailoverProbe;
  readonly kind: Kind;
  readonly nodes: number;
}

/** `boot` draws what must be known before the servers start. */
function drawInput(
  { cell, deployment, kind, nodes, failover: probe }: Drawn,
  random: RandomStream,
  boot: RandomStream,
) {
  const { spec, system, workload, operations = [] } = cell;
  const failover = probe.time;
  const slowness = slownessOf(deployment, isCluster(nodes) ? probe.measured : undefined);
  const needsQuiet = isWeaklyConsistent(cell) || deployment.defaults?.settle !== undefined;
  const shape = { ...kind, nodes, slowness, failover };
  const load = drawLoad(cell, shape, random.fork('load'), boot.fork('clients'));
  const idle = kind.idleSeconds ? logScale(random.fork('idle'), ...kind.idleSeconds) * SECOND : 0;
  const machine = boot.fork('machine');
  const { beyondModel = false } = kind;
  return {
    system: spec.system,
    systemParameters: spec.systemParameters,
    workload: spec.workload,
    workloadParameters: drawValues(
      { ...workload.shapes, ...(kind.failovers && workload.sparseShapes) },
      random.fork('shape'),
    ),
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
      failover,
      idle,
      members: deployment.members,
      mayRetry: isPath(spec.system) && spec.workload !== COMPARE,
    }),
    beyondModel,
    nodes,
    ...load,
    timeLimit: load.timeLimit + idle,
    ...(isCluster(nodes) && { failover }),
    // Healing already waits until every node is ready. Peers that back off exponentially may retry only after a second absence.
    settle: needsQuiet ? spec.settle + idle : SECOND / 2,
    // A slow system keeps the schedule of its shared boot.
    schedule: machine.chance(2 / 3) || (kind.needsStalls && !system.slowStart) ? 'stalls' : 'uniform',
    cores: machine.chance(1 / 8) ? 2 : 1,
    // A server that leaves its first files unsynced fails at every early power loss, which would hide its other bugs.
    syncAtStart: machine.chance(1 / 2),
    world: 'virtual',
  } as const;
}
