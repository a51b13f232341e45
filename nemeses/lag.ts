import type { Aim } from '../src/core/faults/aim.ts';
import type { Fault, FaultKind, NodeId } from '../src/core/faults/fault.ts';
import { logScale } from '../src/core/world/log-scale.ts';
import { MILLISECOND, type Nanos } from '../src/core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import type { NemesisOptions } from './nemesis.ts';
import { type Episodes, episodic } from './shared/episodes.ts';
import { isolate } from './shared/grudges.ts';
import { CRASHES_LOSSES_AND_DELAYS } from './shared/models.ts';
import { around, lasting, PACE } from './shared/pace.ts';
import { trackProcesses } from './shared/processes.ts';
import { untilAcknowledged } from './shared/progress.ts';
import type { Move, Script } from './shared/script.ts';
import { drawTargets, feasibleChoices } from './shared/targets.ts';

/** The ways to hold a node back: a fault and its repair. */
const DELAYS: Readonly<Record<string, (node: NodeId, nodes: readonly NodeId[]) => readonly [Fault, Fault]>> =
  {
    // Use `reset` mode so that the node really misses messages. TCP would retransmit packets that were merely dropped.
    partition: (node, nodes) => [
      { kind: 'network/cut', grudge: isolate(nodes, node), mode: 'reset' },
      { kind: 'network/heal', grudge: isolate(nodes, node) },
    ],
    pause: (node) => [
      { kind: 'process/pause', node },
      { kind: 'process/resume', node },
    ],
    kill: (node) => [
      { kind: 'process/kill', node },
      { kind: 'process/start', node },
    ],
  };

const INTERRUPTIONS = ['none', 'kill-leader', 'kill-node', 'rotate', 'maintenance'] as const;

const parameters = {
  kinds: {
    type: 'choices',
    of: Object.keys(DELAYS),
    default: Object.keys(DELAYS),
    about: 'how a node is held back',
  },
  behind: {
    type: 'integer',
    default: 20,
    min: 1,
    about: 'acknowledged changes that the node misses, on average',
  },
  idle: {
    type: 'duration',
    default: 0,
    about: 'how much longer the node then stays away, while the clients are idle',
  },
  restart: {
    type: 'probability',
    default: 0.75,
    about: 'probability that the other nodes restart meanwhile',
  },
  interruptions: {
    type: 'choices',
    of: INTERRUPTIONS,
    default: ['none', 'kill-leader', 'kill-node', 'rotate'],
    about: 'what happens while the node catches up',
  },
  ...PACE,
} as const satisfies Parameters;

/** The default time between the kill and the start of a node that is restarted. */
const DOWNTIME: Nanos = 50 * MILLISECOND;

/** The range of the delay added to each sync, so that catching up lasts long enough to overlap with maintenance. */
const SLOW_SYNC = [10 * MILLISECOND, 80 * MILLISECOND] as const;

/** An interruption is triggered by the nth sync or rename of the node that catches up. This is the largest n for each event. */
const MAX_NTH = { 'after-sync': 6, rename: 2 } as const;

/**
 * The events that can trigger an interruption. `rename` is listed twice to double its weight: it usually ends one step of a multi-step
 * file update, such as installing a snapshot, so a crash there is more likely to expose a bug.
 */
const EVENTS = ['rename', 'rename', 'after-sync'] as const;

/** The number of acknowledged changes that shows that a majority is working. */
const PROGRESS_CHANGES = 3;

/**
 * Lets one node fall behind, and interrupts it while it catches up. This needs its own nemesis, because independent random faults
 * seldom occur in this order. The other nodes may restart meanwhile. They are then in a new term and have dropped their in-memory log,
 * so the lagging node often needs a snapshot.
 */
export const lag = episodic({
  name: 'lag',
  about: 'lets a node fall behind while the others restart, and interrupts it as it catches up',
  parameters,
  scope: 'group',
  permits: () => CRASHES_LOSSES_AND_DELAYS,
  uses: ({ kinds, interruptions, restart }): FaultKind[] => [
    ...kinds.flatMap((kind) => DELAYS[kind]!('', []).map((fault) => fault.kind)),
    ...(restart > 0 || interruptions.some((name) => name !== 'none')
      ? (['process/kill', 'process/start'] as const)
      : []),
    ...(interruptions.includes('maintenance')
      ? (['maintenance/run', 'disk/slow', 'disk/heal'] as const)
      : []),
  ],
  ignoresBursts: () => true,
  episodes: lagEpisodes,
});

function lagEpisodes(options: NemesisOptions, values: ParameterValues<typeof parameters>): Episodes {
  const { nodes, mayFail, primaries, random, operations = [], acknowledged = () => 0 } = options;
  const { duration } = values;
  // Every kind of delay and interruption needs at least two nodes.
  const kinds = feasibleChoices(values.kinds, nodes.length, () => 2, 'nemesis lag: kinds');
  const interruptions = feasibleChoices(
    values.interruptions,
    nodes.length,
    () => 2,
    'nemesis lag: interruptions',
  );
  const processes = trackProcesses();
  const up = (): NodeId[] => mayFail.filter(processes.isUp);
  const otherUpNodes = (node: NodeId): NodeId[] => up().filter((other) => other !== node);
  const randomDelay = (max: Nanos): Nanos => logScale(random, Math.ceil((max + 1) / 16), Math.ceil(max + 1));
  const waitForChanges = (changes: number): Script =>
    untilAcknowledged(acknowledged, changes, 2 * lasting(random, values));

  /** Returns the event that triggers an interruption. In a world without such events, waits for a random time instead. */
  function* chooseTrigger(): Generator<Move, Aim, Nanos> {
    if (options.hasEvents !== true) {
      yield { wait: randomDelay(duration) };
      return {};
    }
    const on = random.pick(EVENTS);
    return { on, nth: random.between(1, MAX_NTH[on]), within: duration, optional: true };
  }

  function* kill(chosen: readonly NodeId[], aim: Aim = {}): Generator<Move, NodeId[], Nanos> {
    const victims: NodeId[] = [];
    for (const node of chosen) {
      if (!processes.isUp(node)) continue;
      victims.push(node);
      yield { kind: 'process/kill', node, ...aim };
    }
    return victims;
  }

  function* start(victims: readonly NodeId[]): Script {
    for (const node of victims) yield { kind: 'process/start', node };
  }

  function* restart(chosen: readonly NodeId[], downtime = DOWNTIME, aim: Aim = {}): Script {
    const victims = yield* kill(chosen, aim);
    yield { wait: around(random, downtime) };
    yield* start(victims);
  }

  /**
   * Makes the node form a majority with half of the others, and then with the other half. Only this node is in both majorities,
   * so any write that it forgets in a crash between the two is lost.
   */
  function* rotate(node: NodeId, repair: Fault): Script {
    const others = random.shuffle(otherUpNodes(node));
    const first = others.slice(0, Math.ceil(others.length / 2));
    const second = yield* kill(others.slice(first.length));
    if (random.chance(values.restart / 2)) yield* restart(first);
    yield repair;
    const crashed = random.chance(3 / 4) ? yield* kill([node], yield* chooseTrigger()) : [];
    if (crashed.length === 0) yield* waitForChanges(PROGRESS_CHANGES);
    const victims = yield* kill(first);
    yield* start([...crashed, ...second]);
    yield* waitForChanges(PROGRESS_CHANGES);
    yield* start(victims);
  }

  function* maintain(node: NodeId): Script {
    yield { kind: 'disk/slow', node, fsync: logScale(random, ...SLOW_SYNC) };
    for (const [i, operation] of random.shuffle(operations).entries())
      yield { kind: 'maintenance/run', node, operation, ...(i === 0 && (yield* chooseTrigger())) };
    yield { wait: around(random, duration / 2) };
    yield { kind: 'disk/heal', node };
    // Restart the node, because damage to its files shows only when it reads them again.
    yield* restart([node]);
  }

  function* catchUp(node: NodeId, repair: Fault, interruption: string): Script {
    if (random.chance(values.restart)) {
      yield* restart(otherUpNodes(node));
      yield* waitForChanges(PROGRESS_CHANGES);
    }
    yield repair;
    if (interruption === 'maintenance') yield* maintain(node);
    if (interruption === 'kill-node') yield* restart([node], DOWNTIME, yield* chooseTrigger());
    if (interruption !== 'kill-leader') return;
    yield { wait: randomDelay(duration) };
    // The leader stays down for an election, which the node may win before it has caught up.
    yield* restart(drawTargets('leader', nodes.length, otherUpNodes(node), primaries(), random), duration);
  }

  // A run has only a few episodes, so cycle through the interruptions instead of drawing each independently.
  let remainingInterruptions: string[] = [];
  return {
    observe: processes.observe,
    *episode() {
      const [node] = drawTargets('one', nodes.length, up(), primaries(), random);
      if (node === undefined) {
        yield { wait: duration };
        return;
      }
      const [fault, repair] = DELAYS[random.pick(kinds)]!(node, nodes);
      yield fault;
      yield* waitForChanges(random.between(Math.ceil(values.behind / 2), Math.ceil(1.5 * values.behind)));
      if (values.idle > 0) {
        const resume = options.load?.suspend();
        yield { wait: values.idle };
        resume?.();
      }
      if (remainingInterruptions.length === 0) remainingInterruptions = random.shuffle(interruptions);
      const interruption = remainingInterruptions.pop()!;
      yield* interruption === 'rotate' ? rotate(node, repair) : catchUp(node, repair, interruption);
    },
  };
}
