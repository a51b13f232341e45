import type { FaultKind, NodeId } from '../src/core/faults/fault.ts';
import type { Generator } from '../src/core/generator/generator.ts';
import { MILLISECOND, type Nanos, SECOND } from '../src/core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import {
  describeAction,
  SITES_NEMESIS,
  type Site,
  type SiteFault,
  type SiteWatcher,
} from '../src/core/world/sites.ts';
import { BENIGN, beyond, type SystemModel } from '../src/core/world/system-model.ts';
import { groupOf, hasRoles } from '../src/core/world/topology.ts';
import type { Nemesis, NemesisOptions } from './nemesis.ts';
import { aimed } from './shared/aim.ts';
import { targetNodesOf } from './shared/group-places.ts';
import { trackProcesses } from './shared/processes.ts';
import { scripted } from './shared/script.ts';
import { type Opportunity, SiteChooser } from './shared/site-chooser.ts';
import { isCrash, trialScripts } from './shared/site-trials.ts';
import { TrialStreak } from './shared/trial-streak.ts';

/** Each kind of trial: its fault at the site, and the repairs. */
const KINDS = {
  kill: ['process/kill', 'process/start'],
  'power-loss': ['disk/lose-unsynced', 'process/start'],
  stall: ['process/pause', 'process/resume'],
  partition: ['network/cut', 'network/heal'],
  eio: ['disk/eio', 'disk/heal', 'process/start'],
  enospc: ['disk/enospc', 'disk/heal', 'process/start'],
} as const satisfies Record<string, readonly [SiteFault, ...FaultKind[]]>;

type Kind = keyof typeof KINDS;

const SITE_KINDS = Object.keys(KINDS);

const parameters = {
  kinds: {
    type: 'choices',
    of: SITE_KINDS,
    default: SITE_KINDS,
    about: 'the faults to try at each site',
  },
  interval: {
    type: 'duration',
    default: SECOND,
    about: 'how long to wait for a less tried site before repeating one',
  },
  longest: {
    type: 'duration',
    default: 8 * SECOND,
    about: 'the longest stall or partition; durations are drawn on a log scale',
  },
} as const satisfies Parameters;

type Values = ParameterValues<typeof parameters>;

/**
 * Injects faults at the sites that a program reaches: its file operations, sends and receives. Rare sites come first, including those of
 * recovery code. In a campaign, each run also knows the trials of the earlier runs.
 */
export const sites: Nemesis = {
  name: SITES_NEMESIS,
  about: 'tries each fault at each file operation, send and receive of a program, rarest first',
  parameters,
  permits(values) {
    const { kinds } = values as Values;
    return {
      ...BENIGN,
      ...(kinds.includes('partition') && { network: 'fair-loss' }),
      ...(kinds.includes('stall') && { timing: 'partially-synchronous' }),
      ...(kinds.some((kind) => kind !== 'stall' && kind !== 'partition') && { nodes: 'crash-recovery' }),
    };
  },
  uses: (values) => new Set((values as Values).kinds.flatMap((kind) => KINDS[kind as Kind])),
  ignoresBursts: () => true,
  generator: (options) =>
    trials(
      aimed(
        hasRoles(options.topology) ? { ...options, aim: targetNodesOf(options, SITES_NEMESIS) } : options,
      ),
      options.parameters as Values,
    ),
};

/** The kinds of trial that a model permits. With `faults`, only those that inject one of these. */
export function permittedSiteKinds(model: SystemModel, faults?: ReadonlySet<FaultKind>): string[] {
  return SITE_KINDS.filter(
    (kind) =>
      beyond(model, sites.permits({ kinds: [kind] })).length === 0 &&
      (faults?.has(KINDS[kind as Kind][0]) ?? true),
  );
}

function isDiskError(kind: SiteFault): boolean {
  return kind === 'disk/eio' || kind === 'disk/enospc';
}

function trials(options: NemesisOptions, { kinds, interval, longest }: Values): Generator {
  const { nodes, mayFail, primaries, random, acknowledged } = options;
  const faults: SiteFault[] = kinds.map((kind) => KINDS[kind as Kind][0]);
  const possible = faults.filter((kind) => kind !== 'network/cut' || nodes.length > 1);
  const withoutDiskErrors = possible.filter((kind) => !isDiskError(kind));
  const chooser = new SiteChooser(options.sites?.tried ?? {}, random.fork('sites'));
  const processes = trackProcesses();
  const period = Math.max(MILLISECOND, interval);

  const streak = new TrialStreak({ acknowledged, period, longest });

  // A cluster takes long to recover from a crash of all nodes, so only the first trial of a streak may cause one.
  const mayCrashAll = (): boolean => streak.isFirstTrial;
  const scripts = trialScripts({ nodes, mayFail, random, kinds: faults, longest, processes, mayCrashAll });

  /** The trials under way, newest first. A node has at most one. */
  let active: { readonly node: NodeId; readonly script: Generator }[] = [];
  /** When a trial was last under way. */
  let lastActive: Nanos | undefined;
  /**
   * The chooser's threshold doubles with each period without a trial. It sometimes starts this many doublings ahead, because recovery
   * code runs only just after a trial.
   */
  let headStart = 0;
  /** For each node that has used the network, whether it has been restarted since. */
  const starting = new Map<NodeId, boolean>();
  let openOperation: string | undefined;
  let nextPoll: Nanos = -1;

  function opportunityAt(site: Site, node: NodeId, now: Nanos): Opportunity {
    const idle = active.length > 0 ? 0 : now - lastActive!;
    const permitted = streak.permits(now, idle);
    const isStarting = starting.get(node) === true;
    const group = groupOf(options.topology ?? [], node);
    const leaders = primaries().filter((leader) => group?.nodes.includes(leader) ?? true);
    const isFollower = leaders.length > 0 && !leaders.includes(node);
    // A node that is starting only stays down longer after a delay or an error. A delay of a follower seldom matters either, and it
    // would use up the trials of the sites that the leader shares.
    const seldomMatters = (kind: SiteFault) =>
      !isCrash(kind) && (isStarting || (isFollower && !isDiskError(kind)));
    const kinds = (site.isFile ? possible : withoutDiskErrors).filter(
      (kind) => !seldomMatters(kind) || random.chance(1 / 4),
    );
    return {
      // Only a rare file operation may interrupt another trial.
      kinds: permitted !== 'none' && (site.isFile || active.length === 0) ? kinds : [],
      threshold: 2 ** (headStart + idle / period) - 1,
      rareOnly: permitted === 'rare' || active.length > 0,
      isStarting,
    };
  }

  const onSite: SiteWatcher = (site, node, now) => {
    if (!site.isFile) starting.set(node, false);
    // The run stops polling this generator when its faults end.
    const isAvailable =
      now <= nextPoll &&
      openOperation === undefined &&
      mayFail.includes(node) &&
      processes.isUp(node) &&
      !active.some((trial) => trial.node === node);
    const awaited = scripts.awaited();
    if (!isAvailable || awaited !== undefined) {
      const joins = isAvailable && describeAction(site) === describeAction(awaited!.site);
      const trial = chooser.record(site, node, now, joins ? awaited!.kind : undefined);
      if (trial === undefined) return false;
      active.unshift({ node, script: scripted(scripts.join(trial)) });
      return true;
    }
    const trial = chooser.visit(site, node, now, opportunityAt(site, node, now));
    if (trial === undefined) return false;
    streak.noteTrial(now);
    headStart = random.chance(1 / 4) ? random.between(1, 3) : 0;
    active.unshift({ node, script: scripted(scripts.perform(trial)) });
    return true;
  };

  return {
    observe(event) {
      processes.observe(event);
      if (event.process !== 'nemesis') return;
      if (event.type === 'invoke') openOperation = event.f;
      else if (event.f === openOperation) openOperation = undefined;
      const node = event.node ?? (event.value as { readonly node?: NodeId } | null)?.node;
      if (node !== undefined && starting.has(node) && /^process\/(re)?start$/.test(event.f))
        starting.set(node, true);
    },
    next(context) {
      const { time } = context;
      if (lastActive === undefined) options.sites?.watch(onSite);
      lastActive ??= time;
      if (active.length > 0) lastActive = time;
      if (nextPoll <= time) nextPoll = time + period;
      let until = nextPoll;
      // The newest trial comes first, because its thread is held only until this call returns.
      for (const trial of active) {
        const step = trial.script.next(context);
        if (step === 'done') active = active.filter((other) => other !== trial);
        else if ('op' in step) return step;
        else until = Math.min(until, step.pending.until ?? until);
      }
      return { pending: { until } };
    },
  };
}
