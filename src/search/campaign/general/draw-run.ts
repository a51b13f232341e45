import { MAX_OUTAGE } from '../../../../checkers/any-run/final-state.ts';
import { claimsConvergence } from '../../../../workloads/guarantees/checkers-for.ts';
import type { DrawnTest, Guidance } from '../../../core/spec/campaign/campaign.ts';
import type { Registry } from '../../../core/spec/registry.ts';
import { resolveSpec } from '../../../core/spec/resolve.ts';
import { logScale } from '../../../core/world/log-scale.ts';
import { SECOND } from '../../../core/world/nanos.ts';
import { type RandomStream, randomOf, type Seed } from '../../../core/world/random.ts';
import { clientNodesIn, topologyOf } from '../../../core/world/topology.ts';
import { bootSeedOf } from '../../../run/snapshots/boot.ts';
import {
  isCluster,
  isWeaklyConsistent,
  largeSizeOf,
  SMALLEST_CLUSTER,
  type Subject,
  slownessOf,
} from './cluster.ts';
import { deal } from './deck.ts';
import { drawLoad } from './draw-load.ts';
import { drawParameters, drawValues } from './draw-parameters.ts';
import type { FailoverProbe } from './failover-probe.ts';
import { type Family, MIXED, shareOf, UPGRADES } from './families.ts';
import { ingredientsOf, isNarrow } from './ingredients.ts';

/** A cell of a general campaign, from which runs are drawn. */
export interface Source extends Subject {
  readonly registry: Registry;
  /** The names of the user's parameters, which no draw may change. */
  readonly given: readonly string[];
  readonly probe: FailoverProbe;
}

interface Slot {
  readonly seed: Seed;
  /** The name of the seed's random stream. */
  readonly stream: string;
  /** The focus. */
  readonly family: Family;
  readonly turn: number;
}

/**
 * Draws the size, the settings, the load and the faults of a run. The result is an ordinary spec, which replays without the campaign.
 * Throws a `UsageError` if the system rejects it.
 */
export function drawRun(
  source: Source,
  { seed, stream, family, turn }: Slot,
  guidance?: Guidance,
): DrawnTest {
  const { deployment, registry, given, probe, upgradeFrom } = source;
  const { spec, system, workload } = source.cell;
  const focus = family.focus!;
  const random = randomOf(seed).fork(stream);
  // Seeds that boot alike also get the same servers and clients, so that they share a snapshot.
  const boot = randomOf(bootSeedOf({ ...source.cell, spec: { ...spec, seed } })).fork(stream);
  const isSurvey = family.name === MIXED && (guidance?.undealt.size ?? 0) > 0;
  const nodes = drawNodes(source, family, boot.fork('nodes'));
  // Every card gets its turn in the survey.
  const avoided = new Map(
    [...(guidance?.avoided[nodes === 1 ? 'single' : 'cluster'] ?? [])].filter(
      ([name]) => !isSurvey || isNarrow(name),
    ),
  );
  const hasFaults = focus.draw !== undefined || family.name === MIXED;
  // With the default sizes of its logs, a server never needs a snapshot for a lagging node. A slow server has one boot for all focuses.
  const holdsNodeBack = isCluster(nodes) && hasFaults && !system.slowStart;
  const keepsDefaults = !(holdsNodeBack && focus.group === 'replication' && family.name !== MIXED);
  const systemParameters = drawParameters(
    source.cell,
    { given, keepsDefaults, avoided },
    boot.fork('tunables'),
  );
  // Drawn parameters may enable further maintenance operations.
  const cell = resolveSpec({ ...spec, systemParameters }, registry);
  const slowness = slownessOf(deployment, isCluster(nodes) ? probe.measured : undefined);
  const usualPace = { failover: isCluster(nodes) ? probe.time : probe.estimate };
  const pace = isCluster(nodes) && !isSurvey ? probe.drawPace(random.fork('pace')) : usualPace;
  // Many crashes and assertions need faults in quick succession, rather than complete failovers.
  const haste = family.name === MIXED ? logScale(random.fork('haste'), 40, 100) / 100 : 1;
  const scale = { cell, deployment, nodes, slowness, ...pace, failover: Math.ceil(haste * pace.failover) };
  // The load grows only with the nodes that have clients.
  const served = deployment.roles ? clientNodesIn(topologyOf(deployment.roles, nodes)).length : nodes;
  const load = drawLoad(
    {
      ...focus,
      ...scale,
      nodes: Math.min(nodes, Math.max(SMALLEST_CLUSTER, served)),
      holdsNodeBack,
      isPlain: isSurvey,
    },
    random.fork('load'),
    boot.fork('clients'),
  );
  const idle = focus.idleSeconds ? logScale(random.fork('idle'), ...focus.idleSeconds) * SECOND : 0;
  const setting = {
    ...scale,
    timeLimit: load.timeLimit,
    model: spec.model,
    idle,
    turn,
    avoided,
    upgradeFrom,
    failoverOf: (role: string | undefined) =>
      Math.ceil(haste * ((role && probe.timeOf(role)) || pace.failover)),
  };
  const hand = deal(family, { ...setting, random: random.fork('faults') }, guidance);
  const cards = [...hand.keys()];
  const mix = new Set(cards.map((card) => card.family));
  const shapes = { ...workload.shapes, ...(focus.failovers && workload.sparseShapes) };
  const needsQuiet = isWeaklyConsistent(cell) || deployment.defaults?.settle !== undefined;
  // Peers that back off exponentially may retry only after a second absence. Replicas that differ get `MAX_OUTAGE` anyway.
  const isAwaited =
    claimsConvergence(cell.workloadOptions) && cell.liveness.every(({ isUnbounded }) => isUnbounded);
  const backoff = isAwaited ? Math.max(0, idle - MAX_OUTAGE) : idle;
  const machine = boot.fork('machine');
  const input = {
    system: spec.system,
    systemParameters,
    workload: spec.workload,
    workloadParameters: drawValues(shapes, random.fork('shape')),
    nemeses: [...hand.values()].flat(),
    beyondModel: focus.beyondModel === true && mix.has(family),
    ...(family.name === UPGRADES && mix.has(family) && { upgradeFrom }),
    nodes,
    ...load,
    ...([...mix].some(({ isPermanent }) => isPermanent) && { timeout: spec.timeout }),
    timeLimit: load.timeLimit + idle,
    ...(isCluster(nodes) && { failover: pace.failover }),
    // Healing already waits until every node is ready.
    settle: needsQuiet ? spec.settle + backoff : SECOND / 2,
    // A run without faults of its own can find only races.
    schedule: machine.chance(2 / 3) || !(hasFaults || system.slowStart) ? 'stalls' : 'uniform',
    cores: machine.chance(1 / 8) ? 2 : 1,
    // A server that leaves its first files unsynced fails at every early power loss, which would hide its other bugs.
    syncAtStart: machine.chance(1 / 2),
    world: 'virtual',
    seed,
  } as const;
  const families = [...mix].map(({ name }) => name);
  const test = resolveSpec(input, registry);
  const ingredients = ingredientsOf(test, source.cell, families);
  const omitted = [...avoided].filter(([name]) => !ingredients.includes(name));
  const parts = {
    focus: family.name,
    group: shareOf(focus, source).group,
    families,
    cards: cards.map(({ name }) => name),
    ingredients,
    ...(omitted.length > 0 && { avoided: Object.fromEntries(omitted) }),
  };
  return { ...test, parts, isSuitable: omitted.length === avoided.size && (mix.has(family) || !focus.draw) };
}

/** A single node costs a fraction of a cluster, and has no peers that hide a loss. */
function drawNodes({ cell, deployment }: Subject, family: Family, random: RandomStream): number {
  const { min, max } = deployment.nodes;
  const { prefersCluster, largeShare = 1 / 8 } = family.focus!;
  const wantsCluster = random.chance(1 / 3) || family.needsCluster || prefersCluster;
  if (!isCluster(wantsCluster ? max : min)) return min;
  // Three nodes can spare only one member.
  const isLarge = random.chance(family.name === MIXED && cell.memberRules ? 2 * largeShare : largeShare);
  return isLarge ? largeSizeOf(deployment) : Math.max(SMALLEST_CLUSTER, min);
}
