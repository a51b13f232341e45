import type { Checker } from '../../../checkers/checker.ts';
import { asksForEvents, NO_EVENTS } from '../../../nemeses/shared/events.ts';
import type { Workload, WorkloadOptions } from '../../../workloads/shared/workload.ts';
import type { NodeId } from '../faults/fault.ts';
import { counted } from '../text/counts.ts';
import { type Deployed, deploy } from '../world/deploy.ts';
import { asksForRecovery, type Promised, promisesInTime } from '../world/liveness.ts';
import type { MaintenanceRules } from '../world/maintenance-rules.ts';
import { type MemberRules, memberRulesOf } from '../world/member-rules.ts';
import { SECOND } from '../world/nanos.ts';
import { own } from '../world/own.ts';
import type { AnyParameterValues } from '../world/parameters.ts';
import type { Seed } from '../world/random.ts';
import { SEMANTICS } from '../world/semantics.ts';
import { COMPARE, type ServerApi } from '../world/server-api.ts';
import { installationOf } from '../world/server-parameters.ts';
import { type Guarantee, type System, worldsOf } from '../world/system.ts';
import { BENIGN, beyond, combineModels, type SystemModel } from '../world/system-model.ts';
import { clientNodesIn, nodesIn, singleGroup, type Topology, topologyOf } from '../world/topology.ts';
import { isSimulated, type WorldKind } from '../world/world.ts';
import { mergeAccept } from './accept.ts';
import { autoWorld, chosenWorld } from './auto-world.ts';
import { defaultNemeses } from './default-nemeses.ts';
import type { DataPath } from './file/yaml-file.ts';
import { rejectTooLongRun } from './longest-run.ts';
import { withPlaces } from './nemesis-parameters.ts';
import { plainParameters, readPlainParameters } from './plain-parameters.ts';
import type { Registry, TestRegistry } from './registry.ts';
import { type FunctionTest, resolveFunctionTest } from './resolve-function-test.ts';
import { operationsOf, resolveMaintenance, rollingUpgrade } from './resolve-maintenance.ts';
import { describeExcessByzantine, type ResolvedNemesis, resolveNemeses } from './resolve-nemeses.ts';
import { validateProcedures } from './resolve-procedures.ts';
import type { SpecInput } from './schema.ts';
import type { Script } from './script.ts';
import { givenTexts, missingSecrets, secretMarks, withSecretParameters } from './secret-parameters.ts';
import { SpecErrors } from './spec-errors.ts';
import {
  choicesOf,
  inStoredOrder,
  LINUX_DEFAULTS,
  type RunSettings,
  SPEC_DEFAULTS,
  sizesOf,
  type TestSpec,
} from './test-spec.ts';
import {
  rejectLinuxSettings,
  rejectVirtualTimeSettings,
  validateHosts,
  validateMachineSettings,
} from './validate-machine.ts';
import { validateRoles } from './validate-roles.ts';
import { validateScript } from './validate-script.ts';

export type { ResolvedNemesis };

/** A system test or function test with all defaults filled in and all names resolved. */
export type ResolvedSpec = SystemTest | FunctionTest;

/** A system test, with the system, workload, nemeses and checkers that its spec names. */
export interface SystemTest {
  readonly kind: 'system';
  readonly spec: TestSpec;
  readonly system: System;
  readonly systemParameters: AnyParameterValues;
  readonly topology: Topology;
  /** Defaults of this system for settings that the spec leaves out. */
  readonly defaults: RunSettings;
  readonly workload: Workload;
  readonly workloadOptions: WorkloadOptions;
  readonly nemeses: readonly ResolvedNemesis[];
  /** Additional checkers, besides the workload's own. */
  readonly checkers: readonly Checker[];
  /** System model that the system assumes, with these parameters. */
  readonly assumes: SystemModel;
  /** Whether the nodes are real servers rather than actors. */
  readonly servers: boolean;
  /** The liveness guarantees of the system, with the bounds that it declares. */
  readonly liveness: readonly Promised[];
  /** Whether the run ends with a check that the system works again. */
  readonly mustRecover: boolean;
  /** The names of the servers' maintenance operations. */
  readonly operations?: readonly string[] | undefined;
  readonly maintenanceRules?: MaintenanceRules | undefined;
  /** Whether the servers can form a cluster, and report its leaders. */
  readonly hasLeaders?: boolean | undefined;
  /** Whether the servers' module declares `caughtUp`. */
  readonly checksFollowers?: boolean | undefined;
  /** The membership changes that the servers permit. Absent if they declare none. */
  readonly memberRules?: MemberRules | undefined;
  /** Number of faulty nodes that the system tolerates, if its model has Byzantine nodes. */
  readonly bears: number | undefined;
}

/** Returns the node names `n1`, `n2` ..., numbered from `first`. */
export function nodeNames(nodes: number, first = 1): NodeId[] {
  return Array.from({ length: nodes }, (_, i) => `n${i + first}`);
}

/** Returns the nodes of a test. For a function test the list is empty, since its hosts are known only once it runs. */
export function nodesOf(resolved: ResolvedSpec): NodeId[] {
  return resolved.kind === 'function' ? [] : nodesIn(resolved.topology);
}

type NamedInput = SpecInput & { readonly system: string; readonly seed: Seed };
type LocateSetting = (path: DataPath) => string | undefined;

/**
 * Fills in a spec's defaults and resolves its names. Throws a `UsageError` with one line for each mistake;
 * `locate` gives the location of a setting in a file.
 */
export function resolveSpec(input: NamedInput, registry: TestRegistry, locate?: LocateSetting): ResolvedSpec;
export function resolveSpec(input: NamedInput, registry: Registry, locate?: LocateSetting): SystemTest;
export function resolveSpec(
  given: NamedInput,
  registry: Registry & Partial<TestRegistry>,
  locate: LocateSetting = () => undefined,
): ResolvedSpec {
  const input = withSecretParameters(given);
  const mistakes = new SpecErrors(locate);
  const file = own(registry.functionTests ?? {}, input.system);
  if (file !== undefined) return resolveFunctionTest(input, file, mistakes);
  const system = mistakes.named('system', input.system, registry.systems, ['system']);
  if (system === undefined) return mistakes.throwAll();
  if (input.interleave || input.trial)
    mistakes.add(
      ['interleave'],
      `interleaving applies only to function tests, and ${input.system} is not a test file`,
    );
  const bugs = [...new Set(input.bugs ?? [])];
  for (const [i, bug] of bugs.entries()) mistakes.named(`${system.name} bug`, bug, system.bugs, ['bugs', i]);

  const world = resolveWorld(system, input, mistakes);
  const deployed = resolveSystem(system, bugs, input, mistakes);
  const missing = deployed === undefined ? missingSecrets(input) : undefined;
  if (missing !== undefined) mistakes.add(['systemParameters'], missing);
  const roles = deployed?.kind === 'servers' ? deployed.deployment.roles : undefined;
  const isTolerant = Object.values(roles ?? {}).some(({ tolerates }) => tolerates);
  const liveness = promisesInTime([
    ...system.guarantees.liveness,
    ...(isTolerant ? ['majority-progress'] : []),
    ...((deployed && system.promisesInTime?.(deployed.parameters)) ?? []),
  ]);
  const inTime = boundsIn(world, liveness);
  // Only the requests of a single client can be repeated on a reference node.
  const clients = workloadName(system, bugs, input) === COMPARE && { concurrency: 1 };
  const defaults = { ...defaultsOf(inTime, deployed), ...clients };
  const settings: RunSettings = {
    ...defaults,
    ...(input.hosts && { nodes: input.hosts.length }),
    ...withoutUndefined(sizesOf(input)),
  };
  validateHosts(input, world, settings.nodes, mistakes);
  if (world === 'running' && deployed && installationOf(system, deployed.parameters) !== undefined)
    mistakes.add(['systemParameters'], 'version: remote hosts run the version that is on their PATH');
  rejectTooLongRun(settings, mistakes);
  rejectNodes(system, deployed?.deployment, settings.nodes, mistakes);
  const topology = roles
    ? topologyOf(roles, settings.nodes)
    : singleGroup(system.nodeNames ?? nodeNames(settings.nodes, system.firstNode));
  const nodes = nodesIn(topology);
  const promises = deployed && system.promises?.(deployed.parameters, workloadName(system, bugs, input));
  if (roles !== undefined) {
    const safety = promises ?? system.guarantees.safety;
    const name = workloadName(system, bugs, input);
    validateRoles(
      {
        system,
        topology,
        workload: own(registry.workloads, name)?.like ?? name,
        safety,
        liveness,
        isTolerant,
      },
      input,
      mistakes,
    );
  }
  if (input.script !== undefined)
    validateScript(input.script as Script, nodes, settings.concurrency, mistakes);
  const assumes = (deployed && system.assumesWith?.(deployed.parameters)) ?? system.assumes;
  if (world === 'linux') validateMachineSettings(input, system, assumes, deployed, mistakes);
  else rejectLinuxSettings(input, deployed, mistakes);
  rejectVirtualTimeSettings(input, world, world === 'virtual', mistakes);
  const model = { ...assumes, ...withoutUndefined(input.model ?? {}) };
  const bears = toleratedFaults(deployed, settings.nodes);
  // Without a deployment, the workload `compare` would also report that its API is missing.
  if (deployed === undefined && workloadName(system, bugs, input) === COMPARE) return mistakes.throwAll();
  const api = deployed?.kind === 'servers' ? deployed.deployment.api : undefined;
  const workload = resolveWorkload(
    { system, bugs, promises, inTime, settings, api, topology },
    input,
    registry,
    mistakes,
  );
  const operations = operationsOf(deployed, false);
  const members = deployed?.kind === 'servers' ? deployed.deployment.members : undefined;
  const maintenanceRules = resolveMaintenance({ deployed, world, topology, workload }, input, mistakes);
  const nemeses = resolveNemeses(
    input.nemeses ?? [
      ...defaultNemeses(system, bugs, world),
      ...(input.upgradeFrom ? [rollingUpgrade(settings)] : []),
    ],
    {
      system,
      servers: deployed?.kind === 'servers' ? deployed.deployment : undefined,
      nodes,
      topology,
      bears,
      model,
      operations,
      maintenanceRules,
      beyondModel: input.beyondModel ?? false,
    },
    registry,
    mistakes,
  );
  for (const [i, { nemesis, parameters }] of nemeses.entries())
    if (!isSimulated(world) && asksForEvents(nemesis.name, parameters))
      mistakes.add(['nemeses', i, 'parameters'], `nemesis ${nemesis.name}: ${NO_EVENTS}`);
  const checkers = (input.checkers ?? []).flatMap((name, i) => {
    const registered = registry.checkers ?? {};
    const create = mistakes.named('checker', name in registered ? name : name.toLowerCase(), registered, [
      'checkers',
      i,
    ]);
    return create === undefined ? [] : [create()];
  });
  if (!mistakes.none || deployed === undefined || workload === undefined) return mistakes.throwAll();
  const systemParameters = deployed.parameters;
  const variables = {
    ...(registry.variablesOf?.(input, deployed, nodes) ?? input.variables),
    ...secretMarks({
      systemParameters: givenTexts(system.parameters, systemParameters),
      workloadParameters: givenTexts(workload.workload.parameters, workload.workloadOptions.parameters),
      nemeses: nemeses.map(({ nemesis, parameters }) => ({
        name: nemesis.name,
        parameters: givenTexts(nemesis.parameters, parameters),
      })),
    }),
  };

  const spec = inStoredOrder({
    system: input.system,
    bugs,
    systemParameters: plainParameters(system.parameters, systemParameters),
    workload: workload.workload.name,
    workloadParameters: plainParameters(workload.workload.parameters, workload.workloadOptions.parameters),
    nemeses: nemeses.map(({ nemesis, parameters }) => ({
      name: nemesis.name,
      parameters: withPlaces(plainParameters(nemesis.parameters, parameters)),
    })),
    ...settings,
    seed: input.seed,
    model,
    beyondModel: input.beyondModel ?? false,
    failFast: input.failFast ?? false,
    ...(input.checkers === undefined || input.checkers.length === 0 ? {} : { checkers: input.checkers }),
    ...(input.script === undefined ? {} : { script: input.script as Script }),
    ...(input.branch === undefined ? {} : { branch: input.branch }),
    ...(input.steering && { steering: input.steering }),
    // Only nemeses read `triedSites`, and a script replaces all nemeses.
    ...(input.triedSites && input.script === undefined && { triedSites: input.triedSites }),
    ...(input.crash && { crash: input.crash }),
    world,
    semantics: SEMANTICS,
    ...choicesOf(input),
    ...mergeAccept(input.accept),
    ...(input.hosts && { hosts: input.hosts }),
    ...(input.images === undefined ? {} : { images: input.images }),
    ...(Object.keys(variables).length > 0 && { variables }),
    ...(world === 'linux' || input.linux !== undefined
      ? { linux: { ...LINUX_DEFAULTS, ...withoutUndefined(input.linux ?? {}) } }
      : {}),
  });
  validateProcedures(spec, nemeses, maintenanceRules, mistakes);
  const servers = deployed.kind !== 'programs';
  return {
    kind: 'system',
    spec,
    system,
    systemParameters,
    topology,
    defaults,
    ...workload,
    nemeses,
    checkers,
    assumes,
    servers,
    liveness,
    mustRecover: deployed.kind === 'servers' || liveness.some(asksForRecovery),
    bears,
    operations,
    maintenanceRules,
    hasLeaders:
      deployed.kind === 'servers' &&
      deployed.deployment.leads !== undefined &&
      (roles
        ? topology.some((group) => group.mayHaveLeader && group.nodes.length > 1)
        : deployed.deployment.nodes.max > 1),
    checksFollowers: deployed.kind === 'servers' && deployed.deployment.caughtUp !== undefined,
    memberRules: members && memberRulesOf(members, workload.workloadOptions.guarantees),
  };
}

/**
 * Returns the system's assumptions that the nemeses may break. A nemesis with no requirements of its own adapts to the spec's
 * model, so it may do anything that this model permits.
 */
export function beyondAssumptions({ assumes, nemeses, spec, bears }: SystemTest): string[] {
  const permitted = nemeses.map(({ nemesis, parameters }) => {
    const needed = nemesis.permits(parameters);
    return beyond(BENIGN, needed).length === 0 ? spec.model : needed;
  });
  const liars = nemeses.flatMap(({ nemesis, parameters }) =>
    describeExcessByzantine(nemesis, parameters, bears, spec.nodes),
  );
  return [...beyond(assumes, permitted.reduce(combineModels, BENIGN)), ...liars];
}

function resolveWorld(system: System, input: SpecInput, mistakes: SpecErrors): WorldKind {
  const worlds = worldsOf(system);
  const world = chosenWorld(input.world) ?? autoWorld(system, input);
  if (!worlds.includes(world)) {
    const why = world === 'sim' ? ', which runs only Node programs' : '';
    mistakes.add(
      ['world'],
      `${system.name} can't be deployed in the ${world} world${why}; supported worlds: ${worlds.join(', ')}`,
    );
  }
  return world;
}

/** Returns the requested workload, or else the workload that exposes the first bug, or else the system's first workload. */
function workloadName(system: System, bugs: readonly string[], { workload }: SpecInput): string {
  return workload ?? own(system.bugs, bugs[0] ?? '')?.workload ?? Object.keys(system.serves)[0] ?? '';
}

function resolveSystem(
  system: System,
  bugs: readonly string[],
  input: SpecInput,
  mistakes: SpecErrors,
): (Deployed & { readonly parameters: AnyParameterValues }) | undefined {
  return mistakes.attempt(['systemParameters'], () => {
    const parameters = readPlainParameters(system.parameters, input.systemParameters ?? {}, system.name);
    // Deploying now surfaces the system's own errors.
    const deployed = deploy(system, {
      workload: workloadName(system, bugs, input),
      bugs: new Set(bugs),
      parameters,
    });
    return { parameters, ...deployed };
  });
}

function defaultsOf(inTime: readonly Promised[], deployed: Deployed | undefined): RunSettings {
  const defaults = { ...SPEC_DEFAULTS, ...timesFor(inTime) };
  if (deployed === undefined) return defaults;
  const { kind, deployment } = deployed;
  if (kind === 'programs') return { ...defaults, nodes: deployment.nodes?.default ?? SPEC_DEFAULTS.nodes };
  return { ...defaults, ...deployment.defaults, nodes: deployment.nodes.default };
}

/**
 * Adapts liveness guarantees to a world. Their bounds assume virtual time, whereas real delays also depend on the machine.
 * In real time, the final reads are therefore checked without a deadline, and progress is only measured.
 */
function boundsIn(world: WorldKind, guarantees: readonly Promised[]): Promised[] {
  if (isSimulated(world)) return [...guarantees];
  return guarantees
    .filter(
      ({ property, isUnbounded }) =>
        isUnbounded || (property !== 'progress' && property !== 'synchronization'),
    )
    .map((guarantee) => ({ ...guarantee, within: 0 }));
}

/** Chooses `recovery` and `settle` so that every liveness bound expires: operations outlast the progress bound, and final reads follow all bounds. */
function timesFor(inTime: readonly Promised[]): Partial<RunSettings> {
  if (inTime.every(({ within }) => within === 0)) return {};
  const progress = inTime.find(({ property, isUnbounded }) => property === 'progress' && !isUnbounded);
  return {
    settle: Math.max(
      ...inTime.map(({ within, property, isUnbounded }) =>
        isUnbounded && property === 'convergence' ? SPEC_DEFAULTS.settle : within,
      ),
    ),
    ...(progress === undefined ? {} : { recovery: progress.within + SECOND }),
  };
}

function rejectNodes(
  system: System,
  deployment: Deployed['deployment'] | undefined,
  nodes: number,
  mistakes: SpecErrors,
): void {
  if (deployment?.nodes === undefined) return;
  const { min, max } = deployment.nodes;
  if (nodes < min || nodes > max) {
    const range = min === max ? counted(min, 'node') : `${min} to ${max} nodes`;
    mistakes.add(['nodes'], `${system.name} runs on ${range}, not on ${nodes}`);
  }
}

function resolveWorkload(
  { system, bugs, promises, inTime, settings, api, topology }: WorkloadContext,
  input: SpecInput,
  registry: Registry,
  mistakes: SpecErrors,
): { workload: Workload; workloadOptions: WorkloadOptions } | undefined {
  const name = workloadName(system, bugs, input);
  const workload = mistakes.named('workload', name, registry.workloads, ['workload']);
  if (workload === undefined) return undefined;
  const functions = own(system.serves, name);
  if (functions === undefined) {
    mistakes.add(
      ['workload'],
      `${system.name} does not support workload ${name}; it supports ${Object.keys(system.serves).join(', ')}`,
    );
    return undefined;
  }
  return mistakes.attempt(['workloadParameters'], () => {
    const workloadOptions: WorkloadOptions = {
      nodes: clientNodesIn(topology),
      concurrency: settings.concurrency,
      functions,
      guarantees: promises ?? system.guarantees.safety,
      inTime,
      ...(api && { api }),
      parameters: readPlainParameters(
        workload.parameters,
        input.workloadParameters ?? {},
        `workload ${workload.name}`,
      ),
    };
    workload.generator(workloadOptions);
    return { workload, workloadOptions };
  });
}

/** The properties of a test that are needed to resolve its workload. */
interface WorkloadContext {
  readonly system: System;
  readonly bugs: readonly string[];
  readonly promises: readonly Guarantee[] | undefined;
  readonly inTime: readonly Promised[];
  readonly settings: RunSettings;
  readonly api: ServerApi | undefined;
  readonly topology: Topology;
}

/** Returns the number of faulty nodes that a system tolerates, if it declares a limit. */
function toleratedFaults(deployed: Deployed | undefined, nodes: number): number | undefined {
  return deployed?.kind === 'programs' ? deployed.deployment.bears?.(nodes) : undefined;
}

/** Returns a copy without the undefined properties. */
function withoutUndefined<T extends object>(object: T): { [K in keyof T]?: Exclude<T[K], undefined> } {
  return Object.fromEntries(Object.entries(object).filter(([, value]) => value !== undefined)) as {
    [K in keyof T]?: Exclude<T[K], undefined>;
  };
}

/** Switches a test to strict mode. */
export function withStrictMode<Test extends ResolvedSpec>(resolved: Test): Test {
  return { ...resolved, spec: { ...resolved.spec, strict: true } };
}
