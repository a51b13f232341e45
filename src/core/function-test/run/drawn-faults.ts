import type { DeclaredNemesis } from '../../../../checkers/any-run/idle-nemeses.ts';
import { aimedFaults, canSteer } from '../../../../nemeses/assemble.ts';
import { hostsCalled, nemeses } from '../../../../nemeses/index.ts';
import { asksForEvents, NO_EVENTS } from '../../../../nemeses/shared/events.ts';
import { branching } from '../../controller/branching.ts';
import { HEAL, Interpreter, type InterpreterOptions } from '../../controller/interpreter.ts';
import { errorMessage } from '../../controller/settle.ts';
import type { Steerer } from '../../controller/steering/steerer.ts';
import { requireSupportedFaults } from '../../controller/supported-faults.ts';
import { UsageError } from '../../errors/usage-error.ts';
import { isAimed } from '../../faults/aim.ts';
import { any } from '../../generator/choice.ts';
import type { Generator, Planned } from '../../generator/generator.ts';
import { timeLimit } from '../../generator/limits.ts';
import { once } from '../../generator/operations.ts';
import { sleep } from '../../generator/pace.ts';
import { phases } from '../../generator/sequence.ts';
import { onNemesis } from '../../generator/threads.ts';
import { timeline } from '../../generator/timeline.ts';
import { map, withRandom } from '../../generator/transform.ts';
import { onAbort } from '../../runtime/on-abort.ts';
import { readNemesisParameters } from '../../spec/nemesis-parameters.ts';
import { parseNemesis } from '../../spec/nemesis-text.ts';
import { kindsIn, nemesisMoves, policyIn, type Script } from '../../spec/script.ts';
import { didYouMean } from '../../text/did-you-mean.ts';
import type { Nanos } from '../../world/nanos.ts';
import { own } from '../../world/own.ts';
import type { RandomStream } from '../../world/random.ts';
import { sitesOf, type TriedSites } from '../../world/sites.ts';
import type { SystemModel } from '../../world/system-model.ts';
import { isSimulated, type World } from '../../world/world.ts';
import type { AimedNemesis } from '../tools/backend.ts';
import { floatingFaults, type Permit } from './floating-faults.ts';
import { type Staged, stagedFaults } from './staged-faults.ts';

/** Maximum number of file system calls by which a kill is delayed. */
const MAX_CALLS = 20;

/** The system model in which ordinary programs run. */
const MODEL: SystemModel = { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' };

export interface FaultsOptions extends Pick<InterpreterOptions, 'onEvent'> {
  readonly world: World;
  readonly random: RandomStream;
  readonly lasts: Nanos;
  /** Replaces the nemeses' random faults. Only the scripted faults that are due during `lasts` are injected. */
  readonly script?: Script | undefined;
  /** Adjusts the timing of the nemeses' faults in a guided search. */
  readonly steerer?: Steerer | undefined;
  readonly triedSites?: TriedSites | undefined;
  /** The progress of the test, by which a script may time its faults. */
  readonly staged: Staged;
  /** Ends the faults early. */
  readonly stop?: AbortSignal | undefined;
  /** Called with the hosts of each `disk` nemesis that may cut the power. */
  readonly onPowerLoss: (hosts: readonly string[]) => void;
  /** Called with the hosts of each `kill` nemesis that restarts its victims. */
  readonly onKills: (hosts: readonly string[]) => void;
  /** Called with each nemesis, unless the faults are scripted. */
  readonly onNemesis: (nemesis: DeclaredNemesis) => void;
}

/** Injects faults for `options.lasts`, then heals them all. Rejects with a `UsageError` for an unknown nemesis. */
export async function playFaults(plan: readonly AimedNemesis[], options: FaultsOptions): Promise<void> {
  const { world, random, lasts, script, staged, onEvent } = options;
  const steerer = canSteer(plan.map(([text]) => parseNemesis(text).name)) ? options.steerer : undefined;
  rejectUnsupported('the script', kindsIn(script), world, policyIn(script));
  const nemesisRandom = steerer?.load(random) ?? random;
  const planned = plan.map((aimed, i) =>
    nemesisOf(aimed, options, nemesisRandom.fork(`${i}`), random.fork(`${i}/events`)),
  );
  const combined = any(...planned.map(({ generator }) => generator));
  const steered = steerer?.steer(combined, () => interpreter.wake()) ?? combined;
  const delayStreams = {
    'process/kill': random.fork('calls'),
    'disk/lose-unsynced': random.fork('calls/power'),
  };
  const randomFaults = onNemesis(
    withRandom(
      random.fork('nemesis'),
      isSimulated(world.kind) ? map((op) => delayBySyscalls(op, delayStreams), steered) : steered,
    ),
  );
  const isStaged = script?.faults.some(({ after }) => after !== undefined) === true;
  const faults =
    script === undefined || isStaged ? randomFaults : scripted(script, planned, world.now(), lasts);
  const interpreter = new Interpreter({ world, concurrency: 0, timeout: 0, random, onEvent });
  const duration = Math.min(lasts, Math.max(0, (script?.until ?? Number.POSITIVE_INFINITY) - world.now()));
  const all = isStaged
    ? stagedFaults(script, lasts, staged)
    : timeLimit(duration, branching(random.branch, faults));
  onAbort(options.stop, () => interpreter.wake());
  await interpreter.play(phases(untilAborted(all, options.stop), onNemesis(once({ f: HEAL, value: null }))));
  steerer?.end();
}

function untilAborted(generator: Generator, stop: AbortSignal | undefined): Generator {
  if (stop === undefined) return generator;
  return {
    next: (context) => (stop.aborted ? 'done' : generator.next(context)),
    observe: generator.observe?.bind(generator),
  };
}

/** Throws for faults that the world cannot inject. This is not a `UsageError`, so a test for several worlds may catch it and get a blind spot. */
function rejectUnsupported(...faults: Parameters<typeof requireSupportedFaults>): void {
  try {
    requireSupportedFaults(...faults);
  } catch (cause) {
    throw new Error(errorMessage(cause), { cause });
  }
}

/** Delays half of all kills and power losses by a few system calls, so that they can also strike between calls at the same virtual time. */
function delayBySyscalls(op: Planned, streams: Readonly<Record<string, RandomStream>>): Planned {
  const random = own(streams, op.f);
  if (random === undefined || random.chance(0.5) || isAimed(op.value)) return op;
  return { ...op, value: { ...(op.value as object), afterCalls: 1 + random.int(MAX_CALLS) } };
}

/** Returns a generator that injects the scripted faults due in the next `lasts` ns, and ends after that time. */
function scripted(
  { faults, floating }: Script,
  permits: readonly Permit[],
  now: Nanos,
  lasts: Nanos,
): Generator {
  if (floating) return floatingFaults(faults, permits, now, lasts);
  const due = faults.filter(({ at }) => at >= now && at < now + lasts);
  return any(timeline(nemesisMoves(due)), sleep(lasts));
}

function nemesisOf(
  [text, hosts]: AimedNemesis,
  options: FaultsOptions,
  random: RandomStream,
  events: RandomStream,
): Permit & { readonly generator: Generator } {
  const { world } = options;
  const { nodes } = world;
  const { name, parameters } = parseNemesis(text);
  const nemesis = own(nemeses, name);
  if (nemesis === undefined)
    throw new UsageError(`faults(...): unknown nemesis "${name}"${didYouMean(name, Object.keys(nemeses))}`);
  const links = 'but' in hosts ? [] : hosts.filter((host) => host.includes('/'));
  const named = 'but' in hosts ? nodes.filter((node) => !hosts.but.includes(node)) : hosts;
  if (links.length > 0 && links.length < named.length)
    throw new UsageError(`faults(...): ${name}: specify either hosts or the links between them, not both`);
  const targets = links.length > 0 ? nodes : named.flatMap((host) => hostsCalled(host, nodes, 'faults'));
  const parsed = readNemesisParameters(nemesis, {
    ...parameters,
    ...(links.length > 0 && { between: links.join('+') }),
  });
  const kinds = nemesis.uses(parsed, MODEL);
  if (options.script === undefined) options.onNemesis({ name, kinds });
  rejectUnsupported(`nemesis ${name}`, kinds, world, nemesis.shapes?.(parsed));
  const victims = () =>
    parsed.hosts === undefined
      ? targets
      : String(parsed.hosts)
          .split('+')
          .flatMap((host) => hostsCalled(host, nodes, 'faults'));
  if (name === 'disk' && kinds.has('disk/lose-unsynced')) options.onPowerLoss(victims());
  if (name === 'kill' && kinds.has('process/start')) options.onKills(victims());
  const isVirtual = isSimulated(world.kind);
  if (!isVirtual && asksForEvents(name, parsed)) throw new UsageError(`faults(...): ${name}: ${NO_EVENTS}`);
  const { peersOf } = world;
  const generator = aimedFaults(
    nemesis,
    {
      nodes,
      mayFail: nodes,
      aim: links.length > 0 || (targets.length === nodes.length && 'but' in hosts) ? undefined : targets,
      mayLie: [],
      primaries: () => [],
      sites: sitesOf(world, options.triedSites),
      calls: peersOf && { peersOf, random: events.fork('calls') },
      random,
      model: MODEL,
      parameters: parsed,
    },
    { isVirtual, isSteered: options.steerer !== undefined, random: events },
  );
  const ends = () =>
    links.flatMap((link) => link.split('/')).flatMap((host) => hostsCalled(host, nodes, 'faults'));
  const isBetween = links.length > 0;
  return { generator, kinds, hosts: isBetween ? ends : victims, isBetween };
}
