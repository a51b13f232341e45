import { type Aim, DEFAULT_TRIGGER_WAIT } from '../../src/core/faults/aim.ts';
import type { Fault, NodeId } from '../../src/core/faults/fault.ts';
import { logScale } from '../../src/core/world/log-scale.ts';
import { MILLISECOND, type Nanos } from '../../src/core/world/nanos.ts';
import type { Site, SiteFault } from '../../src/core/world/sites.ts';
import type { NemesisOptions } from '../nemesis.ts';
import { isolate } from './grudges.ts';
import type { Processes } from './processes.ts';
import type { Script } from './script.ts';
import type { SiteTrial } from './site-chooser.ts';

/** The shortest stall or partition. Shorter stalls come from the `stalls` schedule. */
const SHORTEST: Nanos = MILLISECOND / 2;

type Crash = 'process/kill' | 'disk/lose-unsynced';

export function isCrash(kind: SiteFault): kind is Crash {
  return kind === 'process/kill' || kind === 'disk/lose-unsynced';
}

/** A crash that also waits for the other nodes to reach its site. */
interface SharedCrash {
  readonly trial: SiteTrial;
  /** The nodes that it has crashed so far. */
  readonly down: NodeId[];
}

export interface TrialOptions extends Pick<NemesisOptions, 'nodes' | 'mayFail' | 'random'> {
  /** The faults that the run may inject. */
  readonly kinds: readonly SiteFault[];
  /** The longest stall or partition. Other waits are fractions of it. */
  readonly longest: Nanos;
  readonly processes: Processes;
  /** Whether a crash that begins now may extend to all nodes. */
  mayCrashAll(): boolean;
}

/** The scripts of the trials of one run. Each injects a fault at a site, and later repairs it. */
export interface TrialScripts {
  perform(trial: SiteTrial): Script;
  /** The trial that is waiting for other nodes to reach its site, if any. */
  awaited(): SiteTrial | undefined;
  /** Crashes a node that has reached the site of the awaited trial. That trial restarts the node. */
  join(trial: SiteTrial): Script;
}

export function trialScripts(options: TrialOptions): TrialScripts {
  const { nodes, mayFail, random, kinds, longest, processes, mayCrashAll } = options;
  let shared: SharedCrash | undefined;

  /** Half of the stalls and partitions are long enough to trigger timeouts. */
  const duration = (): Nanos =>
    logScale(random, random.chance(1 / 2) ? SHORTEST : Math.max(SHORTEST, Math.ceil(longest / 4)), longest);

  function crashOf(kind: Crash, node: NodeId, site?: Site): Fault {
    if (kind === 'process/kill') return { kind, node };
    // Losing everything before a sync only returns to the previous sync. Elsewhere it loses the most that was acknowledged.
    const usual = site?.call.includes('sync') ? 'subset' : 'lost';
    return { kind, node, fate: random.pick([usual, usual, 'torn', 'subset'] as const) };
  }

  /** Crashes the targets that are up, and restarts them together with `down`. */
  function* crash(kind: Crash, targets: readonly NodeId[], down: NodeId[] = []): Script {
    for (const node of targets) {
      if (!processes.isUp(node)) continue;
      down.push(node);
      yield crashOf(kind, node);
    }
    yield { wait: logScale(random, MILLISECOND, Math.ceil(longest / 4)) };
    for (const node of down) yield { kind: 'process/start', node };
  }

  /** Replicas hide the damage to one node. So the others may crash too: at once, or when they reach the same site. */
  function* crashAtSite(kind: Crash, trial: SiteTrial): Script {
    const down = [trial.node];
    const scope = mayCrashAll()
      ? random.pick(['one node', 'all at once', 'all at the site'] as const)
      : 'one node';
    const waitsForOthers = scope === 'all at the site' && shared === undefined && mayFail.length > 1;
    if (waitsForOthers) shared = { trial, down };
    yield { ...crashOf(kind, trial.node, trial.site), ...aimOf(trial) };
    if (waitsForOthers) {
      yield { wait: logScale(random, MILLISECOND, Math.ceil(longest / 16)) };
      shared = undefined;
    }
    yield* crash(kind, scope === 'one node' ? [] : mayFail, down);
  }

  function* joinCrash(trial: SiteTrial): Script {
    yield { ...crashOf(trial.kind as Crash, trial.node, trial.site), ...aimOf(trial) };
  }

  /** A delay or an error often does its harm only together with a crash. */
  function* maybeCrash(node: NodeId): Script {
    const crashes = kinds.filter(isCrash);
    if (crashes.length > 0 && random.chance(1 / 2))
      yield* crash(random.pick(crashes), mayCrashAll() && random.chance(1 / 2) ? mayFail : [node]);
  }

  function* perform(trial: SiteTrial): Script {
    const { site, node, kind } = trial;
    const aim = aimOf(trial);
    switch (kind) {
      case 'process/kill':
      case 'disk/lose-unsynced':
        return yield* crashAtSite(kind, trial);
      case 'process/pause':
        yield { kind, node, ...aim };
        yield { wait: duration() };
        yield* maybeCrash(node);
        yield { kind: 'process/resume', node };
        return;
      case 'network/cut': {
        const grudge = isolate(nodes, node);
        yield { kind, grudge, mode: random.pick(['drop', 'reset'] as const), ...aim };
        yield { wait: duration() };
        yield { kind: 'network/heal', grudge };
        return;
      }
      default:
        // A simulated program has made its call already, so its next calls fail.
        yield kind === 'disk/eio'
          ? { kind, node, probability: site.isTraced ? 0 : 1, ...aim }
          : { kind, node, ...aim };
        yield { wait: logScale(random, SHORTEST, Math.ceil(longest / 8)) };
        yield { kind: 'disk/heal', node };
        yield { wait: logScale(random, SHORTEST, Math.ceil(longest / 4)) };
        yield* maybeCrash(node);
        // If the error has ended the server, its supervisor would wait longer after each trial.
        if (processes.isUp(node)) yield { kind: 'process/start', node };
    }
  }

  return {
    perform,
    awaited: () => shared?.trial,
    join(trial) {
      shared?.down.push(trial.node);
      return joinCrash(trial);
    },
  };
}

function aimOf({ site, lead }: SiteTrial): Aim {
  return { site: site.name, within: 2 * lead + DEFAULT_TRIGGER_WAIT };
}
