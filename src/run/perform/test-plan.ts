import { aimedFaults, canSteer } from '../../../nemeses/assemble.ts';
import type { NemesisOptions } from '../../../nemeses/nemesis.ts';
import { duringBursts } from '../../../nemeses/shared/during-bursts.ts';
import { countingChanges } from '../../../nemeses/shared/progress.ts';
import { movingSessions } from '../../../workloads/guarantees/moving-sessions.ts';
import { showsProgress } from '../../../workloads/operations/traits.ts';
import type { TestPlan } from '../../core/controller/run-test.ts';
import { type Steerer, steererOf } from '../../core/controller/steering/steerer.ts';
import type { Cues } from '../../core/coverage/coverage.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { burstsOf } from '../../core/generator/bursts.ts';
import { any } from '../../core/generator/choice.ts';
import type { Generator } from '../../core/generator/generator.ts';
import { type Load, LoadControl } from '../../core/generator/load-control.ts';
import { sleep } from '../../core/generator/pace.ts';
import { rebound } from '../../core/generator/rebound.ts';
import { timeline } from '../../core/generator/timeline.ts';
import { faultyNodes } from '../../core/spec/faulty-nodes.ts';
import type { SystemTest } from '../../core/spec/resolve.ts';
import { nemesisMoves, type Script, type ScriptedOperation } from '../../core/spec/script.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { RandomStream } from '../../core/world/random.ts';
import { sitesOf } from '../../core/world/sites.ts';
import { combineModels } from '../../core/world/system-model.ts';
import { isSimulated, type World } from '../../core/world/world.ts';
import { backlogOf } from './liveness/backlog.ts';
import { continuedLater } from './liveness/continued-later.ts';
import { convergenceBound } from './liveness/convergence-rules.ts';
import { withConvergingReads } from './liveness/converging-reads.ts';
import { withFinalRetries } from './liveness/final-retries.ts';
import { withLateShards } from './liveness/late-shards.ts';
import type { Liveness } from './liveness/liveness.ts';
import { watchFailure, windsDown } from './liveness/wind-down.ts';

/**
 * Builds the plan of a test in a world. Operations and faults come from the spec's generators, or from its script. Without
 * `liveness`, the final reads are not repeated.
 */
export function planFor(
  resolved: SystemTest,
  world: World,
  random: RandomStream,
  cues?: Cues,
  liveness?: Liveness,
): TestPlan {
  const { spec, workload, workloadOptions } = resolved;
  const { script, concurrency, timeLimit, recovery, settle, timeout } = spec;
  const operations = script?.operations;
  const steerer = canSteer(spec.nemeses.map(({ name }) => name))
    ? steererOf(spec, world, cues, random)
    : undefined;
  // Keep the clients alive until the end, after the scripted operations run out.
  const scripted =
    operations && any(scriptedOperations(operations, resolved), sleep(timeLimit + timeout + recovery));
  const clients = countingChanges(
    continuedLater(resolved, scripted, liveness?.state),
    showsProgress(spec.workload),
  );
  const moving = movingSessions(workload, workloadOptions);
  const load = new LoadControl();
  const bound = (waited: Nanos) => liveness?.bound.convergenceLimit(waited) ?? 0;
  const newFinale = (): Generator => {
    const finale = workload.finale({
      ...workloadOptions,
      convergenceBound: convergenceBound(resolved, bound),
    });
    return liveness && resolved.topology.length > 1
      ? withLateShards(finale, () => liveness.state.liveNodes)
      : finale;
  };
  const hasNoDeadline = convergenceBound(resolved, bound) === bound;
  const backlog = backlogOf(workload.name, hasNoDeadline);
  const retriesFinale =
    liveness !== undefined &&
    (resolved.mustRecover || (isSimulated(spec.world) && spec.fewSuccesses !== true));
  return {
    world,
    concurrency,
    timeLimit,
    endsFaults: windsDown(resolved) ? watchFailure() : undefined,
    recovery,
    settle,
    timeout,
    steerer,
    reroute: liveness?.state.reroute,
    workload: moving?.workload(clients.workload, random.fork('sessions')) ?? clients.workload,
    finale: retriesFinale ? withFinalRetries(newFinale, backlog, liveness) : newFinale(),
    aroundFinale(finale) {
      const reads = withConvergingReads(resolved, finale, bound);
      return moving?.finale(reads) ?? reads;
    },
    nemesis:
      script === undefined
        ? drawnFaults(resolved, world, random.fork('nemeses'), steerer, {
            acknowledged: clients.acknowledged,
            load: throughClientNodes(load, workloadOptions.nodes),
          })
        : scriptedFaults(script),
    rate: operations === undefined ? spec.rate : null,
    bursts: burstsOf(spec),
    load,
    // A script already contains the operations that these two would change.
    aroundClients: operations === undefined ? workload.aroundClients?.(workloadOptions) : undefined,
    afterHealing: operations === undefined ? workload.afterHealing?.(workloadOptions) : undefined,
    random: random.fork('test'),
  };
}

/** Sends the operations that a nemesis requests for a node without clients to the other nodes in turn. */
function throughClientNodes(load: Load, nodes: readonly NodeId[]): Load {
  let turn = 0;
  return {
    suspend: (outlastsFaults) => load.suspend(outlastsFaults),
    request: (node, ...rest) =>
      load.request(nodes.includes(node) ? node : nodes[turn++ % nodes.length]!, ...rest),
  };
}

function scriptedOperations(
  operations: readonly ScriptedOperation[],
  { workload, workloadOptions }: SystemTest,
): Generator {
  const rebinding = workload.rebinding?.(workloadOptions);
  return rebinding === undefined ? timeline(operations) : rebound(timeline(operations), rebinding);
}

function scriptedFaults({ faults }: Script): Generator | null {
  return faults.length === 0 ? null : timeline(nemesisMoves(faults));
}

/** Combines the generators of all nemeses, each with its own random stream. */
function drawnFaults(
  { spec, nemeses, bears, operations, memberRules, maintenanceRules, topology }: SystemTest,
  world: World,
  random: RandomStream,
  steerer: Steerer | undefined,
  clients: Pick<NemesisOptions, 'acknowledged' | 'load'>,
): Generator | null {
  if (nemeses.length === 0) return null;
  const faulty = faultyNodes(world.nodes, { bears, model: spec.model }, random.fork('faulty'));
  const nemesisRandom = steerer?.load(random) ?? random;
  const isVirtual = isSimulated(spec.world);
  // With a bound on clock error, do not delay faults for bursts: a clock that is reset late would drift beyond the bound.
  const bursts = spec.model.clockError === undefined ? burstsOf(spec) : undefined;
  const generators = nemeses.map(({ nemesis, parameters }, i) => {
    const options: NemesisOptions = {
      nodes: world.nodes,
      topology,
      ...faulty,
      clients: true,
      operations,
      memberRules,
      maintenanceRules,
      primaries: () => world.primaries(),
      ...clients,
      failover: spec.failover,
      timeout: spec.timeout,
      sites: sitesOf(world, spec.triedSites),
      hasEvents: isVirtual,
      random: nemesisRandom.fork(`${i}/${nemesis.name}`),
      model: spec.beyondModel ? combineModels(spec.model, nemesis.permits(parameters)) : spec.model,
      parameters,
    };
    const aiming = { isVirtual, isSteered: steerer !== undefined, random: random.fork(`${i}/events`) };
    const aimed = aimedFaults(nemesis, options, aiming);
    if (bursts === undefined || nemesis.ignoresBursts?.(parameters)) return aimed;
    return duringBursts(bursts, random.fork(`${i}/bursts`), aimed);
  });
  return any(...generators);
}
