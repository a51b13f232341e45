import {
  type ApiRequest,
  isRejection,
  type Responded,
  type Verification,
} from '../../../histories/compared-operations.ts';
import { enabledCommands } from '../../../workloads/compare.ts';
import { nodesOf } from '../../core/spec/resolve.ts';
import { logScale } from '../../core/world/log-scale.ts';
import type { RandomStream } from '../../core/world/random.ts';
import { API_CHECKS } from '../../core/world/server-api.ts';
import { ownSettings, referenceVersionOf } from '../../core/world/server-parameters.ts';
import { referenceDeployment } from '../../worlds/servers/comparing-deployment.ts';
import { drawParameters } from '../campaign/general/draw-parameters.ts';
import { SMALLEST_CLUSTER } from '../campaign/general/subject.ts';
import type { NativeRun, Step } from './native-run.ts';
import type { Setup, Subject } from './subject.ts';

/** The range of the number of requests in a run. A run goes on for longer if its servers were slow to start. */
const REQUESTS = { least: 30, usual: 500, most: 3_000 };

/** The most settings that a run draws from the server's own list. */
const MAX_SETTINGS = 12;

/** A run ends if its generator yields only avoided commands this many times in a row. */
const MAX_SKIPPED = 1_000;

/** The smallest setup, with no drawn settings. */
export function plainSetup(subject: Subject): Setup {
  const { test } = subject;
  const nodes = subject.deploy(test).deployment.nodes.min;
  return { parameters: test.spec.systemParameters, nodes, hasReference: false };
}

/** Draws the tunables, and some settings from the server's own list. */
function drawSettings(subject: Subject, random: RandomStream): Setup['parameters'] {
  const { test } = subject;
  const given = Object.keys(test.spec.systemParameters);
  const tuned = drawParameters(test, { given, keepsDefaults: random.chance(1 / 2) }, random.fork('tunables'));
  const comparesVersions = referenceVersionOf(test.systemParameters) !== undefined;
  const fixed = ownSettings(test.spec.systemParameters).map(([name]) => name);
  // Another version may lack these settings.
  const names = comparesVersions ? [] : Object.keys(subject.settings).filter((name) => !fixed.includes(name));
  const drawn = random
    .shuffle(names)
    .slice(0, random.chance(1 / 4) ? 0 : logScale(random, 1, MAX_SETTINGS))
    .map((name) => [name, random.pick(subject.settings[name]!)] as const);
  const settings = [...new Map<string, unknown>([...ownSettings(tuned), ...drawn])];
  return drawn.length === 0
    ? tuned
    : { ...tuned, settings: settings.map((pair) => pair.join('=')).join(';') };
}

/** Draws the nodes of a run, and its settings unless `keepsConfig` is set. */
export function drawSetup(subject: Subject, random: RandomStream, keepsConfig = false): Setup {
  const { test, sharesMachine, startsCluster } = subject;
  const parameters = keepsConfig ? test.spec.systemParameters : drawSettings(subject, random);
  const { min, max } = subject.deploy(test).deployment.nodes;
  const isCluster = sharesMachine && startsCluster !== false && random.chance(1 / 2);
  const nodes = isCluster ? Math.max(min, Math.min(max, SMALLEST_CLUSTER)) : min;
  const { options, deployment } = subject.deploy(subject.resolve({ parameters, nodes, hasReference: false }));
  const mayCompare =
    sharesMachine && referenceDeployment(test.system, options, deployment.api!) !== undefined;
  const comparesVersions = referenceVersionOf(test.systemParameters) !== undefined;
  // The same version differs only by the effects of restarts and replication, which is seldom worth twice the cost.
  return { parameters, nodes, hasReference: mayCompare && (comparesVersions || random.chance(1 / 8)) };
}

export interface ExploreOptions {
  readonly random: RandomStream;
  /** Commands to leave out, because they lead to a failure that the campaign has seen. */
  readonly avoided: ReadonlySet<string>;
  /** How long the servers took to start, in ms. */
  readonly startTime: number;
  /** Whether the run should make its last check now. */
  isOver(): boolean;
}

/** Sends generated requests to a started run, with frequent checks, until it fails or is long enough. */
export async function explore(subject: Subject, run: NativeRun, options: ExploreOptions): Promise<void> {
  const { random, avoided, startTime } = options;
  const { hasReference } = run.setup;
  const api = run.deployment.api!;
  const node = random.pick(nodesOf(run.test));
  const perform = async (f: Step['f'], value: unknown = null): Promise<unknown> =>
    run.hasFailed ? undefined : run.perform({ f, value, node });
  const isDeterministic = hasReference || random.chance(2 / 3);
  const responses = new Map<string, unknown>();
  const requests = api.requests({
    random: random.fork('requests'),
    commands: enabledCommands(subject.commands, run.test.workloadOptions.parameters, random),
    descriptions: subject.commands,
    hasReference: isDeterministic,
    isWide: random.chance(1 / 2),
    responses,
  });
  const operations = Object.entries(run.deployment.maintenance ?? {})
    .filter(([, { isTraffic }]) => !isTraffic)
    .filter(([, { needsPeers }]) => (run.setup.nodes > 1 || !needsPeers) && random.chance(1 / 2))
    .map(([name]) => name);
  const recoveries = recoveriesOf(subject, run, isDeterministic);
  // Effects that depend on time must be over before a dump.
  const verification = isDeterministic ? {} : { fence: true };
  const length = logScale(random, REQUESTS.least, REQUESTS.usual);
  const interval = logScale(random, 4, 64);
  /** The time for requests after a recovery, as a multiple of the time that the recovery took. */
  const patience = random.pick([1, 2, 4, 8]);
  const began = performance.now();
  let nextRecovery = began + patience * startTime;

  const check = async (isLast: boolean) => {
    if (hasReference) await perform('compare');
    const start = performance.now();
    const after = recoveries.length > 0 && (isLast || start >= nextRecovery) && random.pick(recoveries);
    if (after) {
      await perform('verify', { after, ...verification });
      nextRecovery = performance.now() + patience * (performance.now() - start);
    } else if (run.setup.nodes > 1 && (isLast || isDeterministic)) await perform('verify', verification);
  };

  for (let count = 1, skipped = 0; count <= REQUESTS.most && skipped < MAX_SKIPPED && !run.hasFailed;) {
    const { done, value: request } = requests.next() as IteratorResult<ApiRequest, undefined>;
    if (done) break;
    skipped = avoided.has(request.command) ? skipped + 1 : 0;
    if (skipped > 0) continue;
    const result = (await perform('request', request)) as Responded | undefined;
    if (!run.hasFailed && !isRejection(result!.response)) responses.set(request.command, result!.response);
    if (operations.length > 0 && random.chance(1 / 64))
      await perform('maintain', { operation: random.pick(operations), seed: count });
    const isLongEnough = count >= length && performance.now() - began >= 4 * startTime;
    if (isLongEnough || (count >= REQUESTS.least && options.isOver())) break;
    if (count++ % interval === 0) await check(false);
  }
  await check(true);
  if (Object.keys(run.deployment.integrity ?? {}).length > 0) await perform('integrity');
}

/** The recoveries that must not change the contents. A server that can have a reference node keeps every acknowledged write. */
function recoveriesOf(
  { sharesMachine, startsFromCopy }: Subject,
  { deployment, setup }: NativeRun,
  isDeterministic: boolean,
): NonNullable<Verification['after']>[] {
  const checks = deployment.api!.checks ?? API_CHECKS;
  if (!checks.includes('restart')) return [];
  if (!checks.includes('reference') || !isDeterministic) return ['restart'];
  const mayCopy = sharesMachine && startsFromCopy && setup.nodes === 1 && !setup.hasReference;
  return mayCopy ? ['restart', 'kill', 'copy', 'copy'] : ['restart', 'kill'];
}
