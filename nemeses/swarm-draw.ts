import { LIES } from '../src/core/faults/lie.ts';
import { logScale } from '../src/core/world/log-scale.ts';
import { MILLISECOND, MINUTE, type Nanos, SECOND } from '../src/core/world/nanos.ts';
import { type AnyParameterValues, readParameters } from '../src/core/world/parameters.ts';
import type { RandomStream } from '../src/core/world/random.ts';
import { beyond, type SystemModel } from '../src/core/world/system-model.ts';
import { byzantine } from './byzantine.ts';
import { clock, HEALTHY_DRIFT_PPM } from './clock.ts';
import { disk } from './disk.ts';
import { kill } from './kill.ts';
import { nodesForLinks, packet } from './packet.ts';
import { canBeAimed, nodesForCut, partition } from './partition.ts';
import { pause } from './pause.ts';
import { reconnect } from './reconnect.ts';
import type { EpisodicNemesis } from './shared/episodes.ts';
import { nodesForTarget, TARGETS } from './shared/targets.ts';

/** The swarm for one seed: its nemeses, their intensity, and the lengths of the faulty and quiet periods. */
export interface SwarmDraw {
  readonly members: readonly SwarmMember[];
  /** Mean length of a period with faults. */
  readonly storm: Nanos;
  /** Length of the quiet period that follows. It is longer than any fault lasts. */
  readonly lull: Nanos;
}

/** One nemesis of a swarm, with its randomly chosen parameters. */
export interface SwarmMember {
  readonly nemesis: EpisodicNemesis;
  readonly parameters: AnyParameterValues;
}

interface Setting {
  readonly random: RandomStream;
  readonly nodes: number;
  /** The number of nodes that may fail, and that may lie. */
  readonly mayFail: number;
  readonly mayLie: number;
  /** The number of target nodes. Default: all nodes. */
  readonly aim?: number | undefined;
  /** Whether clients have their own connections, which faults can hit. */
  readonly clients?: boolean | undefined;
  readonly model: SystemModel;
}

/**
 * A nemesis, and a function that draws its parameters. If a drawn list is empty, the nemesis has nothing to inject and is
 * left out.
 */
type Feature = readonly [nemesis: EpisodicNemesis, draw: (setting: Setting) => AnyParameterValues];

/** The smallest jumps that the clock nemesis allows. */
const MIN_JUMPS = { bump: MILLISECOND, strobe: MILLISECOND };

const FEATURES: readonly Feature[] = [
  [
    partition,
    ({ random, nodes, aim }) => ({
      kinds: randomSubset(
        random,
        choicesOf(partition, 'kinds').filter(
          (kind) => nodesForCut(kind) <= nodes && (aim === undefined || canBeAimed(kind)),
        ),
      ),
      mode: random.pick(['drop', 'reset']),
      flap: logScale(random, 50 * MILLISECOND, SECOND),
    }),
  ],
  [
    packet,
    ({ random, nodes, aim = nodes, model }) => ({
      kinds: randomSubset(random, permittedKinds(packet, choicesOf(packet, 'kinds'), {}, model)),
      targets: randomSubset(
        random,
        choicesOf(packet, 'targets').filter(
          (target) => nodesForLinks(target) <= nodes && nodesForTarget(target) <= aim,
        ),
      ),
      delay: logScale(random, MILLISECOND, SECOND),
      loss: logScale(random, 10, 800) / 1000,
      duplicate: logScale(random, 10, 800) / 1000,
      reorder: logScale(random, 10, 800) / 1000,
    }),
  ],
  [
    clock,
    ({ random, mayFail, model }) => {
      const drift = logScale(random, 10, model.timing === 'asynchronous' ? 200_000 : HEALTHY_DRIFT_PPM);
      return {
        kinds: randomSubset(
          random,
          permittedKinds(clock, defaultsOf(clock).kinds as readonly string[], { ...MIN_JUMPS, drift }, model),
        ),
        targets: randomTargets(random, mayFail),
        bump: drawMaxJump(random, 10 * MINUTE, model),
        strobe: drawMaxJump(random, MINUTE, model),
        drift,
      };
    },
  ],
  [
    kill,
    ({ random, mayFail, model }) =>
      model.nodes === 'crash-stop'
        ? { restart: false, targets: mayFail < 3 ? [] : randomSubset(random, ['one', 'leader', 'minority']) }
        : { restart: true, targets: randomTargets(random, mayFail) },
  ],
  [pause, ({ random, mayFail }) => ({ targets: randomTargets(random, mayFail) })],
  [
    disk,
    ({ random, mayFail, model }) => ({
      // Corruption is left out even in a Byzantine model: few nodes may be faulty there, and a lie does more harm.
      kinds: randomSubset(
        random,
        permittedKinds(disk, defaultsOf(disk).kinds as readonly string[], {}, model),
      ),
      targets: randomTargets(random, mayFail),
      eio: logScale(random, 10, 800) / 1000,
      slow: logScale(random, MILLISECOND, SECOND),
    }),
  ],
  [
    byzantine,
    ({ random, mayLie }) => ({
      lies: mayLie === 0 ? [] : randomSubset(random, LIES),
      share: logScale(random, 50, 1000) / 1000,
    }),
  ],
  [
    reconnect,
    ({ random, nodes, clients = false }) => ({
      between: randomSubset(
        random,
        choicesOf(reconnect, 'between').filter((kind) => (kind === 'nodes' ? nodes > 1 : clients)),
      ),
      // Keep durations near their mean, so that no fault outlasts the quiet period.
      spread: 1,
    }),
  ],
];

/** The nemeses from which a swarm chooses. */
export const SWARM_NEMESES: readonly EpisodicNemesis[] = FEATURES.map(([nemesis]) => nemesis);

/**
 * Picks a random subset of the named nemeses that the model permits, at least one if any is possible. The
 * inclusion probability is itself random, and strengths and times come from a roughly logarithmic scale
 * (Groce et al., Swarm Testing, 2012).
 */
export function drawSwarm(names: readonly string[], setting: Setting): SwarmDraw {
  const { random, model } = setting;
  const candidates: SwarmMember[] = [];
  for (const [nemesis, draw] of FEATURES) {
    const stream = random.fork(nemesis.name);
    const pace = {
      interval: logScale(stream, 100 * MILLISECOND, 2 * SECOND),
      duration: logScale(stream, 50 * MILLISECOND, 3 * SECOND),
    };
    const drawnParameters = draw({ ...setting, random: stream });
    const parameters = { ...defaultsOf(nemesis), ...pace, ...drawnParameters };
    if (names.includes(nemesis.name) && isPossible(nemesis, parameters, model))
      candidates.push({ nemesis, parameters });
  }
  const chance = random.pick([1 / 4, 1 / 2, 3 / 4]);
  const drawn = candidates.filter(() => random.chance(chance));
  const members = drawn.length > 0 || candidates.length === 0 ? drawn : [random.pick(candidates)];
  const longest = Math.max(0, ...members.map(({ parameters }) => parameters.duration as Nanos));
  const lull = Math.ceil(longest * 1.5) + random.between(1, 3) * SECOND;
  return { members, storm: logScale(random, 2 * SECOND, 10 * SECOND), lull };
}

function isPossible(nemesis: EpisodicNemesis, parameters: AnyParameterValues, model: SystemModel): boolean {
  const hasEmptyList = Object.values(parameters).some((value) => Array.isArray(value) && value.length === 0);
  return !hasEmptyList && beyond(model, nemesis.permits(parameters)).length === 0;
}

/** Draws the maximum jump of a wall clock, within the model's bound if it has one. */
function drawMaxJump(random: RandomStream, max: Nanos, { clockError }: SystemModel): Nanos {
  if (clockError === undefined) return logScale(random, 10 * MILLISECOND, max);
  return logScale(random, MILLISECOND, Math.min(max, clockError));
}

/** The kinds of fault that the model allows. */
function permittedKinds(
  nemesis: EpisodicNemesis,
  kinds: readonly string[],
  overrides: AnyParameterValues,
  model: SystemModel,
): string[] {
  const needs = (kind: string) => nemesis.permits({ ...defaultsOf(nemesis), ...overrides, kinds: [kind] });
  return kinds.filter((kind) => beyond(model, needs(kind)).length === 0);
}

/** Picks a random subset of the choices, which is non-empty unless there are no choices. */
function randomSubset(random: RandomStream, choices: readonly string[]): string[] {
  const drawn = choices.filter(() => random.chance(0.5));
  return drawn.length > 0 || choices.length === 0 ? drawn : [random.pick(choices)];
}

function randomTargets(random: RandomStream, nodes: number): string[] {
  return randomSubset(
    random,
    TARGETS.filter((target) => nodesForTarget(target) <= nodes),
  );
}

function choicesOf(nemesis: EpisodicNemesis, name: string): readonly string[] {
  const parameter = nemesis.parameters[name];
  return parameter?.type === 'choices' ? parameter.of : [];
}

function defaultsOf(nemesis: EpisodicNemesis): AnyParameterValues {
  return readParameters(nemesis.parameters, {}, `nemesis ${nemesis.name}`);
}
