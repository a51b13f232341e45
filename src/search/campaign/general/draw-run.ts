import { MAX_OUTAGE } from '../../../../checkers/any-run/final-state.ts';
import { claimsConvergence } from '../../../../workloads/guarantees/checkers-for.ts';
import type { DrawnTest, Guidance } from '../../../core/spec/campaign/campaign.ts';
import type { NemesisSpec } from '../../../core/spec/nemesis-text.ts';
import type { Registry } from '../../../core/spec/registry.ts';
import { resolveSpec } from '../../../core/spec/resolve.ts';
import { SPEC_DEFAULTS } from '../../../core/spec/test-spec.ts';
import { logScale } from '../../../core/world/log-scale.ts';
import { SECOND } from '../../../core/world/nanos.ts';
import { type RandomStream, randomOf, type Seed } from '../../../core/world/random.ts';
import { clientNodesIn } from '../../../core/world/topology.ts';
import { bootSeedOf } from '../../../run/snapshots/boot.ts';
import { drawParameters, drawValues } from './draw-parameters.ts';
import type { FailoverProbe } from './failover-probe.ts';
import type { FaultSetting } from './fault-setting.ts';
import { FAULT_TYPES } from './fault-types.ts';
import { ingredientsOf, isNarrow } from './ingredients.ts';
import { mayCombine, nemesesOf, onEachRole, type PlannedFault } from './planned-faults.ts';
import { type Scenario, SWARM, shareOf, UPGRADES } from './scenarios.ts';
import {
  isCluster,
  isTransactional,
  isWeaklyConsistent,
  largestGroupOf,
  SMALLEST_CLUSTER,
  type Subject,
  shortestTimeoutOf,
  slownessOf,
  topologyAt,
} from './subject.ts';

/** A test of a general campaign, from which runs are drawn. */
export interface Source extends Subject {
  readonly registry: Registry;
  /** The names of the user's parameters, which no draw may change. */
  readonly given: readonly string[];
  readonly probe: FailoverProbe;
  /** The campaign's first seed, from which its shared boots derive. */
  readonly firstSeed: Seed;
  /** The parameters of its variant, as JSON. */
  readonly variant: string;
  readonly scenarioOf: (seed: Seed) => Scenario;
}

/** Draws a run as an ordinary spec, which replays without the campaign. Throws a `UsageError` if the system rejects the spec. */
export function drawRun(source: Source, seed: Seed, attempt: number, guidance?: Guidance): DrawnTest {
  const { deployment, sizes, registry, given, probe, upgradeFrom } = source;
  const { spec: usual, system, workload } = source.test;
  const stream = `general/${usual.workload}/${source.variant}/${attempt}`;
  const random = randomOf(seed).fork(stream);

  // 1. The scenario. The scheduler chooses it by choosing the seed.
  const scenario = source.scenarioOf(seed);
  const isSwarm = scenario.name === SWARM;
  const hasFaults = isSwarm || scenario.draw !== undefined;
  const runs = guidance?.scenarioRuns.get(scenario.name) ?? 0;
  // Successive runs of a scenario take its alternatives in turn.
  const turn = guidance
    ? runs + (guidance.earlierScenarioRuns?.[scenario.name] ?? 0)
    : random.fork('turn').uint32();
  const isFirstTry = guidance !== undefined && runs < (scenario.firstRuns ?? 0);
  const pending = isSwarm ? [...(guidance?.pendingFaults ?? [])] : [];
  const isSurvey = pending.length > 0;

  // 2. The cluster size. Small clusters are cheapest, and a single node has no peers that hide a loss.
  const [tiny, clusters] = [sizes.filter((size) => !isCluster(size)), sizes.filter(isCluster)];
  const isTiny = random.fork('single').chance(scenario.singleNode ?? 0)
    ? tiny.length > 0
    : clusters.length === 0;
  // The runs of a slow server share a snapshot, so all that precedes the workload comes from their common boot seed.
  const bootName = `${stream}/${isTiny ? 'single' : 'cluster'}`;
  const bootNumber = guidance?.bootOf?.(bootName);
  const bootSeed = bootNumber === undefined ? undefined : `${source.firstSeed}-boot-${bootNumber + 1}`;
  const isShared = bootSeed !== undefined || system.slowStart === true;
  const boot = randomOf(bootSeed ?? bootSeedOf({ ...source.test, spec: { ...usual, seed } })).fork(bootName);
  const sizing = boot.fork('nodes');
  const [smallest, ...larger] = isTiny ? tiny : clusters;
  const staysSmall = isShared ? bootNumber === 0 : isFirstTry || scenario.isLocal;
  const mayBeLarger = larger.length > 0 && !scenario.idleSeconds && !staysSmall;
  const isLarger = sizing.chance(isTiny ? 1 / 12 : isShared ? 1 / 4 : 1 / 2) && mayBeLarger;
  const odds: Record<number, number> = { 3: 8, 4: 3, 5: 8, 6: 1, 7: 6 };
  const weighted = larger.flatMap((size) =>
    Array<number>(odds[largestGroupOf(deployment, size)] ?? 1).fill(size),
  );
  // The sizes that the user has chosen get equal shares of the scenarios that they suit.
  const chosen = source.hasGivenSizes ? (scenario.needsCluster ? clusters : sizes) : undefined;
  const nodes = chosen ? random.fork('nodes').pick(chosen) : sizing.pick(isLarger ? weighted : [smallest!]);
  // The survey tries even the fault types that trigger a known failure.
  const suspects = [...(guidance?.avoided[nodes === 1 ? 'single' : 'cluster'] ?? [])];
  const avoided = new Map(suspects.filter(([name]) => !isSurvey || isNarrow(name)));

  // 3. The server's settings. With the default size of its log, a server never sends a snapshot to a lagging node.
  const mayLag = isCluster(nodes) && hasFaults && !system.slowStart;
  const needsSmallLog = isShared
    ? isCluster(nodes) && (bootNumber ?? 1) % 2 === 0
    : mayLag && scenario.group === 'replication' && !isSwarm;
  const tunables = { given, keepsDefaults: !needsSmallLog, avoided };
  const systemParameters = drawParameters(source.test, tunables, boot.fork('tunables'));
  // The settings may enable further maintenance operations.
  const test = resolveSpec({ ...usual, systemParameters }, registry);

  // 4. The load. The failover time scales the run and most of its faults.
  const slowness = slownessOf(deployment, isCluster(nodes) ? probe.measured : undefined);
  const pace =
    isCluster(nodes) && !isSurvey
      ? probe.drawPace(random.fork('pace'))
      : { failover: isCluster(nodes) ? probe.time : probe.estimate };
  const run = { test, deployment, sizes, upgradeFrom, nodes, slowness, ...pace, mayLag, isSurvey, isShared };
  const load = drawLoad(scenario, run, random.fork('load'));
  const shapes = scenario.keepsShape
    ? {}
    : { ...workload.shapes, ...(scenario.failovers && workload.sparseShapes) };
  const idle = scenario.idleSeconds ? logScale(random.fork('idle'), ...scenario.idleSeconds) * SECOND : 0;

  // 5. The faults.
  const failover = Math.round(run.failover);
  const setting = { ...run, failover, timeLimit: load.timeLimit, model: usual.model, idle, turn, avoided };
  const faults = drawFaults(scenario, { ...setting, random: random.fork('faults') }, probe, {
    pending,
    isFirstTry,
  });
  const types = [...faults.keys()].map(({ type }) => type);
  const hasOwnFaults = types.includes(scenario);
  // Peers that back off exponentially may retry only after a second absence. Replicas that differ get `MAX_OUTAGE` anyway.
  const isAwaited =
    claimsConvergence(test.workloadOptions) && test.liveness.every(({ isUnbounded }) => isUnbounded);
  const backoff = isAwaited ? Math.max(0, idle - MAX_OUTAGE) : idle;
  // Otherwise it suffices that healing waits until every node is ready.
  const needsQuiet = isWeaklyConsistent(test) || deployment.defaults?.settle !== undefined;

  // 6. The machine.
  const machine = boot.fork('machine');
  // A run without faults can find only races.
  const schedule = machine.chance(2 / 3) || !(hasFaults || isShared) ? 'stalls' : 'uniform';
  const cores = machine.chance(1 / 8) ? 2 : 1;
  // A server that leaves its first files unsynced fails at every early power loss, which would hide its other bugs.
  const syncAtStart = machine.chance(1 / 2);

  const drawn = resolveSpec(
    {
      system: usual.system,
      systemParameters,
      workload: usual.workload,
      workloadParameters: drawValues(shapes, random.fork('shape')),
      nemeses: [...faults.values()].flat(),
      beyondModel: hasOwnFaults && scenario.beyondModel === true,
      ...(hasOwnFaults && scenario.name === UPGRADES && { upgradeFrom }),
      nodes,
      ...load,
      ...(types.some(({ isPermanent }) => isPermanent) && { timeout: usual.timeout }),
      timeLimit: load.timeLimit + idle,
      ...(isCluster(nodes) && { failover: pace.failover }),
      settle: needsQuiet ? usual.settle + backoff : SECOND / 2,
      schedule,
      cores,
      syncAtStart,
      bootSeed,
      world: 'virtual',
      seed,
    },
    registry,
  );
  const ingredients = ingredientsOf(drawn, source.test);
  const omitted = [...avoided].filter(([name]) => !ingredients.includes(name));
  const parts = {
    scenario: scenario.name,
    group: shareOf(scenario, source).group,
    faults: [...faults.keys()].map(({ name }) => name),
    ingredients,
    ...(bootSeed && { boot: bootName }),
    ...(omitted.length > 0 && { avoided: Object.fromEntries(omitted) }),
  };
  return { ...drawn, parts, isSuitable: omitted.length === avoided.size && (hasOwnFaults || !scenario.draw) };
}

interface LoadSetting extends Subject, Pick<FaultSetting, 'nodes' | 'slowness' | 'failover' | 'isShared'> {
  /** Whether a node may fall behind the others. */
  readonly mayLag: boolean;
  readonly isSurvey: boolean;
}

/** Step 4: the duration, the rate, the clients and their bursts. */
function drawLoad(scenario: Scenario, run: LoadSetting, random: RandomStream) {
  const { test, deployment, nodes, slowness, mayLag, isSurvey, isShared } = run;
  const { failovers, burstPeriod, load } = scenario;
  const { spec: usual, system } = test;
  const full = failovers
    ? Math.min(180, Math.ceil((failovers * run.failover) / SECOND))
    : Math.min(42, Math.round(scenario.seconds! * slowness));
  // A long run shares the cost of its boot among many faults. After a snapshot, short runs try more scenarios in the same time.
  // An operator's task takes its time.
  const longest = isShared && !scenario.hits ? Math.max(Math.min(full, 20), Math.ceil(full / 5)) : full;
  const seconds = logScale(random, Math.ceil((2 * longest) / 3), longest);

  // CPU time grows with the operations. If the usual rate is too expensive, the clients work in bursts, during which faults strike.
  const affordable = (scenario.operations ?? 1_200) / seconds;
  const usualRate =
    nodes === 1
      ? Math.max(usual.rate, system.slowStart ? SPEC_DEFAULTS.rate : 0)
      : (deployment.defaults?.rate ?? Math.min(25, Math.max(5, affordable)));
  const mustBeSteady = isSurvey || load === 'steady';
  // Races, and anomalies of causality and isolation, need a dense load.
  const hasConflicts = failovers !== undefined && isWeaklyConsistent(test);
  const denseShare = hasConflicts ? 3 / 4 : isTransactional(run) || load === 'steady' ? 1 / 2 : 1 / 6;
  const isDense = random.chance(denseShare) && !(isSurvey || burstPeriod || load === 'requested');
  const rate = Math.ceil((mustBeSteady ? usualRate : Math.min(usualRate, affordable)) * (isDense ? 4 : 1));

  // If a test has few clients by default, more would mostly wait for one lock.
  const fewest = usual.concurrency < 5 ? 3 : 6;
  // A nemesis that requests operations needs idle clients. Few clients make long sessions, in which updates depend on earlier reads.
  const perNode = Math.ceil(fewest * (load === 'requested' ? 1.5 : isDense && hasConflicts ? 1 / 3 : 1));
  const served = Math.max(SMALLEST_CLUSTER, clientNodesIn(topologyAt(deployment, nodes)).length);
  // While one node lags, each node needs clients of its own, which soon give up on a request that involves that node.
  const several = mayLag
    ? perNode * served
    : fewest * random.pick(system.slowStart ? [1, 1, 2] : [1, 1, 2, 4]);
  const shortest = mayLag ? 0 : shortestTimeoutOf(deployment);
  const patience = Math.round(random.pick(mayLag ? [1] : [1, 2, 5]) * slowness * SECOND);
  const timeout = Math.min(usual.timeout, Math.max(shortest, patience));
  // A test whose default is a single client has checks that need one, but only several clients find races.
  const concurrency = usual.concurrency === 1 && random.chance(1 / 2) ? 1 : several;

  // Faults wait for the next burst, so bursts come about twice a second.
  const perClient = ((burstPeriod ?? 0.5) * slowness * rate) / concurrency;
  const burst = burstPeriod
    ? Math.ceil(perClient)
    : Math.max(1, Math.min(Math.floor(perClient), (fewest / 3) * random.pick([1, 1, 2, 4])));
  const prefersSteady = perClient < 1 || (failovers !== undefined && random.chance(1 / 2));
  const isSteady =
    mustBeSteady || load === 'requested' || (prefersSteady && rate >= usualRate && !burstPeriod);
  return { concurrency, rate, burst: isSteady ? 0 : burst, timeLimit: seconds * SECOND, timeout };
}

/** Step 5: the faults of the scenario, then those that the survey still needs, and then a random set of fault types. */
function drawFaults(
  scenario: Scenario,
  setting: FaultSetting,
  probe: FailoverProbe,
  { pending, isFirstTry }: { readonly pending: readonly string[]; readonly isFirstTry: boolean },
) {
  const { random, timeLimit } = setting;
  const faults = new Map<PlannedFault, NemesisSpec[]>();
  const own = nemesesOf(scenario, setting);
  if (own.length > 0) faults.set({ name: scenario.name, type: scenario, role: undefined }, own);

  const isSwarm = scenario.name === SWARM;
  const surveyed =
    pending.length > 0 ? onEachRole(FAULT_TYPES, setting).filter(({ name }) => pending.includes(name)) : [];
  // An aimed nemesis also needs runs with only the types that it favours.
  const isUndisturbed = isFirstTry || random.chance(2 / 5);
  const intensity = isSwarm ? 1 : isUndisturbed ? 0 : 1 / 2;
  const swarm = random
    .shuffle(FAULT_TYPES)
    .filter(({ name, probability }) => random.chance(scenario.favours?.[name] ?? intensity * probability))
    .flatMap((type) => random.shuffle(onEachRole([type], setting)).slice(0, 1));

  for (const fault of [...surveyed, ...swarm]) {
    const { name, type, role } = fault;
    const earlier = [...faults.keys()];
    if (
      !mayCombine(type, scenario) ||
      earlier.some((one) => one.name === name || !mayCombine(type, one.type))
    )
      continue;
    const failover = role === undefined ? setting.failover : probe.timeOf(role);
    // Each role must still serve requests between its faults.
    const room = Math.min(7, Math.max(2, Math.floor(timeLimit / failover / 2.5)));
    if (isSwarm && (earlier.length >= 12 || earlier.filter((one) => one.role === role).length >= room))
      continue;
    // The first faults of a swarm strike most often.
    const interval = Math.min(
      timeLimit / 3,
      (1 + (2 / 3) * earlier.length) * Math.max(timeLimit / 20, failover),
    );
    // A restart of a slow server costs as much as hundreds of operations.
    const isCostly = setting.isShared && type.restarts;
    const nemeses = nemesesOf(type, {
      ...setting,
      random: random.fork(name),
      turn: random.uint32(),
      failover,
      ...(isCostly ? { interval: timeLimit / 2.5 } : isSwarm && { interval }),
      isBroad: surveyed.includes(fault),
      ...(role && { pacedRoles: [role] }),
    });
    if (nemeses.length > 0) faults.set(fault, nemeses);
  }
  return faults;
}
