import { nemeses } from '../../../../nemeses/registry.ts';
import { drawSwarm } from '../../../../nemeses/swarm-draw.ts';
import type { Avoided } from '../../../core/spec/campaign/campaign.ts';
import type { NemesisSpec } from '../../../core/spec/nemesis-text.ts';
import {
  type PlainParameters,
  plainParameters,
  readPlainParameters,
} from '../../../core/spec/plain-parameters.ts';
import { logScale } from '../../../core/world/log-scale.ts';
import { MILLISECOND, type Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import { beyond, type SystemModel } from '../../../core/world/system-model.ts';
import { aimedAtRoles, type Pace } from './aim-at-roles.ts';
import type { Subject } from './cluster.ts';
import { largestGroupOf } from './cluster.ts';
import { nemesisIngredients } from './ingredients.ts';

/** The facts about a run that its nemeses depend on. */
export interface FaultSetting extends Subject, Pace {
  readonly random: RandomStream;
  readonly timeLimit: Nanos;
  readonly nodes: number;
  readonly model: SystemModel;
  /** The factor by which this system's faults must last longer than usual. */
  readonly slowness: number;
  readonly failover: Nanos;
  /** The failover time by which the faults of a role are scaled. */
  failoverOf(role: string | undefined): Nanos;
  /** The time between two episodes. Default: see `intervalIn`. */
  readonly interval?: Nanos;
  /** Whether a nemesis should use all its kinds and targets, as in a survey, instead of a random subset. */
  readonly isBroad?: boolean;
  /** How long the clients may be idle, in addition to `timeLimit`. */
  readonly idle: Nanos;
  /** Counts the seeds that have the run's focus. */
  readonly turn: number;
  readonly avoided: Avoided;
}

/** Draws some of the nemeses of a run. Returns none if the setting rules them out. */
export type NemesisDraw = (setting: FaultSetting) => NemesisSpec[];

/** The times of the faults that do not depend on a failover, in ms. */
const TIMES = {
  instant: 10,
  brief: 100,
  /** The usual interval between two faults. */
  pause: 800,
  /** Enough to restart or to elect a leader, and then to acknowledge something. */
  recovery: 1_600,
  long: 4_000,
  /** Outlasts every usual timeout. */
  longest: 8_000,
};

/** Like `withinModel`, aimed at the system's roles. */
export function permitted(name: string, setting: FaultSetting, parameters: PlainParameters): NemesisSpec[] {
  return withinModel(name, setting, parameters).flatMap((spec) => aimedAtRoles(spec, setting));
}

/** A nemesis without the `kinds` that exceed the model or are avoided. Every nemesis of a run passes this filter. */
export function withinModel(name: string, setting: FaultSetting, parameters: PlainParameters): NemesisSpec[] {
  const nemesis = nemeses[name]!;
  const isPermitted = ({ on: _, ...plain }: PlainParameters) => {
    const values = readPlainParameters(nemesis.parameters, plain, name);
    return (
      beyond(setting.model, nemesis.permits(values)).length === 0 &&
      !nemesisIngredients({ nemesis, parameters: values }, setting.cell.operations).some((used) =>
        setting.avoided.has(used),
      )
    );
  };
  if (!Array.isArray(parameters.kinds)) return isPermitted(parameters) ? [{ name, parameters }] : [];
  const kinds = parameters.kinds.filter((kind) => isPermitted({ ...parameters, kinds: [kind] }));
  return kinds.length === 0 ? [] : [{ name, parameters: { ...parameters, kinds } }];
}

/** A permitted nemesis with the random parameters of a swarm, and these changes. */
export function varied(name: string, setting: FaultSetting, changes: PlainParameters): NemesisSpec[] {
  const { random, nodes, model } = setting;
  const mayFail = largestGroupOf(setting.deployment, nodes);
  const swarm = {
    random: random.fork('swarm'),
    nodes: Math.max(mayFail, Math.min(2, nodes)),
    mayFail,
    mayLie: 0,
    clients: true,
    model,
  };
  return drawSwarm([name], swarm).members.flatMap(({ nemesis, parameters }) => {
    const lists = Object.entries(nemesis.parameters).flatMap(([key, declared]) =>
      setting.isBroad && declared.type === 'choices' ? [[key, declared.default]] : [],
    );
    const drawn = plainParameters(nemesis.parameters, { ...parameters, ...Object.fromEntries(lists) });
    return permitted(name, setting, { ...drawn, ...changes });
  });
}

/** Successive runs take turns among the draws that are possible, so that a short campaign tries all of them. */
export function inTurn(...draws: readonly NemesisDraw[]): NemesisDraw {
  return (setting) => {
    const possible = draws.map((draw) => draw(setting)).filter(({ length }) => length > 0);
    return possible[setting.turn % possible.length] ?? [];
  };
}

/** Draws a time between two of `TIMES`, lengthened for a slow system. */
export function time({ random, slowness }: FaultSetting, from: keyof typeof TIMES, to = from): string {
  return milliseconds(slowness * logScale(random, TIMES[from], TIMES[to]) * MILLISECOND);
}

/** Draws a time between two multiples of the failover time. */
export function failovers({ random, failover }: FaultSetting, from: number, to = from): string {
  return milliseconds(logScale(random, from * failover, to * failover));
}

/** The interval of a card. In an aimed run it has only a few episodes, so that the system still works for most of the time. */
export function intervalIn({ random, timeLimit, interval }: FaultSetting): string {
  return milliseconds(interval ?? logScale(random, timeLimit / 4, timeLimit / 2));
}

export function milliseconds(duration: Nanos): string {
  return `${Math.round(duration / MILLISECOND)}ms`;
}
