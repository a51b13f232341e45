import { DEFAULT_TRIGGER_WAIT } from '../src/core/faults/aim.ts';
import type { FaultKind, NodeId } from '../src/core/faults/fault.ts';
import type { Generator, GeneratorContext, Step } from '../src/core/generator/generator.ts';
import { logScale } from '../src/core/world/log-scale.ts';
import { MILLISECOND, type Nanos, SECOND } from '../src/core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import { SITES_NEMESIS, type Site, type SiteFault, type SiteWatcher } from '../src/core/world/sites.ts';
import { BENIGN } from '../src/core/world/system-model.ts';
import type { Nemesis, NemesisOptions } from './nemesis.ts';
import { aimed } from './shared/aim.ts';
import { isolate } from './shared/grudges.ts';
import { trackProcesses } from './shared/processes.ts';
import { untilAcknowledged } from './shared/progress.ts';
import { type Script, scripted } from './shared/script.ts';
import { SiteChooser, type Trial } from './shared/site-chooser.ts';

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

export const SITE_KINDS = Object.keys(KINDS);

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
    about: 'how long to wait for a rare site before using a frequent one',
  },
  longest: {
    type: 'duration',
    default: 8 * SECOND,
    about: 'the longest stall or partition; durations are drawn on a log scale',
  },
} as const satisfies Parameters;

type Values = ParameterValues<typeof parameters>;

/** The shortest stall or partition. Shorter stalls come from the `stalls` schedule. */
const SHORTEST: Nanos = MILLISECOND / 2;

/** The share of searches that take a frequent site at once. Only they reach the first sites after a restart. */
const IMPATIENT = 1 / 4;

/** After this many trials without an acknowledged change, the system gets time to recover. */
const MAX_IN_A_ROW = 2;
const PROGRESS_CHANGES = 5;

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
  const { nodes, mayFail, random, acknowledged } = options;
  const faults = kinds.map((kind) => KINDS[kind as Kind][0]);
  const faultsAt = ({ isFile }: Site) =>
    faults.filter((kind) =>
      kind === 'network/cut' ? nodes.length > 1 : isFile || (kind !== 'disk/eio' && kind !== 'disk/enospc'),
    );
  const chooser = new SiteChooser(options.sites?.tried ?? {}, faultsAt, random.fork('sites'));
  const processes = trackProcesses();
  const duration = (): Nanos => logScale(random, SHORTEST, longest);
  let isBusy = false;
  let trial: Trial | undefined;

  /** Crashes nodes that are up, and restarts them together with `down`. */
  function* crash(
    kind: 'process/kill' | 'disk/lose-unsynced',
    targets: readonly NodeId[],
    down: NodeId[] = [],
  ): Script {
    for (const node of targets) {
      if (!processes.isUp(node)) continue;
      down.push(node);
      yield kind === 'process/kill' ? { kind, node } : { kind, node, fate: drawFate() };
    }
    yield { wait: logScale(random, MILLISECOND, Math.ceil(longest / 4)) };
    for (const node of down) yield { kind: 'process/start', node };
  }

  const drawFate = () => random.pick(['lost', 'lost', 'torn', 'subset'] as const);

  /** Replicas hide what one node has lost, unless they all fail at once. */
  const aloneOrAll = (node: NodeId) => (random.chance(1 / 2) ? [node] : mayFail);

  /** A delay or an error often does its harm only together with a crash. */
  function* maybeCrash(node: NodeId): Script {
    const crashes = faults.filter((kind) => kind === 'process/kill' || kind === 'disk/lose-unsynced');
    if (crashes.length > 0 && random.chance(1 / 2)) yield* crash(random.pick(crashes), aloneOrAll(node));
  }

  function* perform({ site, node, kind, lead }: Trial): Script {
    const aim = { site: site.name, within: 2 * lead + DEFAULT_TRIGGER_WAIT };
    switch (kind) {
      case 'process/kill':
      case 'disk/lose-unsynced':
        yield kind === 'process/kill' ? { kind, node, ...aim } : { kind, node, fate: drawFate(), ...aim };
        return yield* crash(kind, aloneOrAll(node), [node]);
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
        yield { wait: logScale(random, SHORTEST, Math.ceil(longest / 4)) };
        yield { kind: 'disk/heal', node };
        yield { wait: logScale(random, SHORTEST, Math.ceil(longest / 2)) };
        yield* maybeCrash(node);
    }
  }

  /** Searched and urgent trials each count how many have followed each other without progress. */
  const streaks = { searched: { inARow: 0, changes: 0 }, urgent: { inARow: 0, changes: 0 } };
  function* recover(streak = streaks.searched): Script {
    if (acknowledged === undefined) {
      yield { wait: random.chance(1 / 2) ? 0 : interval };
      return;
    }
    streak.inARow = acknowledged() >= streak.changes + PROGRESS_CHANGES ? 1 : streak.inARow + 1;
    if (streak.inARow >= MAX_IN_A_ROW) yield* untilAcknowledged(acknowledged, PROGRESS_CHANGES, longest);
    streak.changes = acknowledged();
  }

  const observe: Generator['observe'] = (event) => {
    processes.observe(event);
    if (event.process === 'nemesis') isBusy = event.type === 'invoke';
  };
  const onSite: SiteWatcher = (site, node, now) => {
    // The run stops polling this generator when its faults end.
    const mayStrike =
      now <= nextPoll && !isBusy && trial === undefined && mayFail.includes(node) && processes.isUp(node);
    const chosen = chooser.visit(site, node, now, {
      searched: mayStrike && search !== undefined,
      urgent: mayStrike && urgent === undefined,
    });
    trial ??= chosen;
    return chosen !== undefined;
  };
  let isWatching = false;
  let current: Generator = scripted(recover());
  let search: { readonly round: number; readonly until: Nanos } | undefined;
  /** A trial at a rare site, which overlaps the current one. */
  let urgent: Generator | undefined;
  let nextPoll: Nanos = -1;

  function nextOfSearches(context: GeneratorContext): Exclude<Step, 'done'> {
    const { time } = context;
    const step = search === undefined ? current.next(context) : 'done';
    if (step !== 'done') return step;
    if (search === undefined || time >= search.until) {
      const round = search === undefined ? 0 : search.round + 1;
      const wait = Math.max(MILLISECOND, interval);
      const patience = random.chance(IMPATIENT) ? 0 : Math.floor(random.float() * wait);
      chooser.arm({ round, frequentFrom: time + patience });
      search = { round, until: time + wait };
    }
    return { pending: { until: search.until } };
  }

  return {
    observe,
    next(context) {
      if (!isWatching) options.sites?.watch(onSite);
      isWatching = true;
      const chosen = trial;
      trial = undefined;
      if (chosen?.isUrgent) urgent = scripted(concat(perform(chosen), recover(streaks.urgent)));
      else if (chosen !== undefined) {
        [current, search] = [scripted(concat(perform(chosen), recover())), undefined];
        // The thread is held only until this call returns.
        return current.next(context);
      }
      const first = urgent?.next(context) ?? 'done';
      if (first === 'done') urgent = undefined;
      else if ('op' in first) return first;
      const second = nextOfSearches(context);
      if ('op' in second) return second;
      const times = [second, first].flatMap((step) => (step === 'done' ? [] : (step.pending.until ?? [])));
      if (times.length === 0) return second;
      nextPoll = Math.min(...times);
      return { pending: { until: nextPoll } };
    },
  };
}

function* concat(...scripts: readonly Script[]): Script {
  for (const script of scripts) yield* script;
}
