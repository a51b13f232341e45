import type { FaultKind, NodeId } from '../src/core/faults/fault.ts';
import type { Generator } from '../src/core/generator/generator.ts';
import { MILLISECOND, type Nanos, SECOND } from '../src/core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import {
  describeSite,
  SITES_NEMESIS,
  type Site,
  type SiteFault,
  type SiteWatcher,
} from '../src/core/world/sites.ts';
import { BENIGN } from '../src/core/world/system-model.ts';
import type { Nemesis, NemesisOptions } from './nemesis.ts';
import { aimed } from './shared/aim.ts';
import { trackProcesses } from './shared/processes.ts';
import { scripted } from './shared/script.ts';
import { type Opportunity, SiteChooser } from './shared/site-chooser.ts';
import { trialScripts } from './shared/site-trials.ts';

/** Each kind of trial: its fault at the site, and the repair. */
const KINDS = {
  kill: ['process/kill', 'process/start'],
  'power-loss': ['disk/lose-unsynced', 'process/start'],
  stall: ['process/pause', 'process/resume'],
  partition: ['network/cut', 'network/heal'],
  eio: ['disk/eio', 'disk/heal'],
  enospc: ['disk/enospc', 'disk/heal'],
} as const satisfies Record<string, readonly [SiteFault, FaultKind]>;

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

/** After this many trials without progress, only rare sites are tried. */
const MAX_IN_A_ROW = 3;

/** The limit for rare sites. It is higher in a cluster, because each trial takes down only one node. */
const MAX_RARE_IN_A_ROW = { single: 5, cluster: 12 };

/** The number of acknowledged changes that counts as progress. */
const PROGRESS_CHANGES = 20;

/** The first trial waits for this many changes, so that there is something to lose. */
const FIRST_CHANGES = 5;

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
  generator: (options) => trials(aimed(options), options.parameters as Values),
};

function trials(options: NemesisOptions, { kinds, interval, longest }: Values): Generator {
  const { nodes, mayFail, primaries, random, acknowledged } = options;
  const faults: SiteFault[] = kinds.map((kind) => KINDS[kind as Kind][0]);
  const possible = faults.filter((kind) => kind !== 'network/cut' || nodes.length > 1);
  const withoutDiskErrors = possible.filter((kind) => kind !== 'disk/eio' && kind !== 'disk/enospc');
  const chooser = new SiteChooser(options.sites?.tried ?? {}, random.fork('sites'));
  const processes = trackProcesses();
  const period = Math.max(MILLISECOND, interval);

  /** The trials since the system last made progress, and the number of acknowledged changes that ends the streak. */
  let streak = { trials: acknowledged === undefined ? 0 : Number.POSITIVE_INFINITY, goal: FIRST_CHANGES };

  // A cluster takes long to recover from a crash of all nodes, so only the first trial of a streak may cause one.
  const mayCrashAll = (): boolean => streak.trials < 2;
  const scripts = trialScripts({ nodes, mayFail, random, kinds: faults, longest, processes, mayCrashAll });

  /** The trials under way, newest first. A node has at most one. */
  let active: { readonly node: NodeId; readonly script: Generator }[] = [];
  /** When a trial was last under way, and when the newest one began. */
  let lastActive: Nanos | undefined;
  let lastStart: Nanos = 0;
  /**
   * The chooser's threshold doubles with each period without a trial. It sometimes starts this many doublings ahead, because recovery
   * code runs only just after a trial.
   */
  let headStart = 0;
  let isNemesisBusy = false;
  let nextPoll: Nanos = -1;

  function trialsInARow(idle: Nanos): number {
    const changes = acknowledged?.() ?? 0;
    if (acknowledged === undefined ? idle >= period : changes >= streak.goal)
      streak = { trials: 0, goal: changes + PROGRESS_CHANGES };
    // A system that makes no progress by itself still gets a trial now and then.
    else if (idle >= longest / 2) streak.trials = Math.min(streak.trials, MAX_IN_A_ROW - 1);
    return streak.trials;
  }

  function opportunityAt(site: Site, node: NodeId, now: Nanos): Opportunity {
    const idle = active.length > 0 ? 0 : now - lastActive!;
    const inARow = trialsInARow(idle);
    // A delay of a follower seldom matters, and it would use up the trials of the sites that the leader shares.
    const leaders = primaries();
    const isFollower = leaders.length > 0 && !leaders.includes(node);
    const kinds = (site.isFile ? possible : withoutDiskErrors).filter(
      (kind) => !isFollower || (kind !== 'process/pause' && kind !== 'network/cut') || random.chance(1 / 4),
    );
    const isExhausted = inARow >= MAX_RARE_IN_A_ROW[nodes.length > 1 ? 'cluster' : 'single'];
    return {
      // Only a rare file operation may interrupt another trial.
      kinds: !isExhausted && (site.isFile || active.length === 0) ? kinds : [],
      threshold: 2 ** (headStart + idle / period) - 1,
      rareOnly: inARow >= MAX_IN_A_ROW || active.length > 0,
    };
  }

  const onSite: SiteWatcher = (site, node, now) => {
    // The run stops polling this generator when its faults end.
    const isAvailable =
      now <= nextPoll &&
      !isNemesisBusy &&
      mayFail.includes(node) &&
      processes.isUp(node) &&
      !active.some((trial) => trial.node === node);
    const awaited = scripts.awaited();
    if (!isAvailable || awaited !== undefined) {
      const joins = isAvailable && describeSite(site.name) === describeSite(awaited!.site.name);
      const trial = chooser.record(site, node, now, joins ? awaited!.kind : undefined);
      if (trial === undefined) return false;
      active.unshift({ node, script: scripted(scripts.join(trial)) });
      return true;
    }
    const trial = chooser.visit(site, node, now, opportunityAt(site, node, now));
    if (trial === undefined) return false;
    streak.trials++;
    lastStart = now;
    headStart = random.chance(1 / 4) ? random.between(1, 4) : 0;
    active.unshift({ node, script: scripted(scripts.perform(trial)) });
    return true;
  };

  return {
    observe(event) {
      processes.observe(event);
      if (event.process === 'nemesis') isNemesisBusy = event.type === 'invoke';
    },
    next(context) {
      const { time } = context;
      if (lastActive === undefined) options.sites?.watch(onSite);
      lastActive ??= time;
      if (active.length > 0) {
        // A long trial counts as several.
        streak.trials += (time - Math.max(lastActive, lastStart)) / Math.max(period, longest / 4);
        lastActive = time;
      }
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
