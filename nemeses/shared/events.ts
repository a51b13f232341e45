import { type Aim, FAULT_EVENTS, type FaultEvent, isAimed } from '../../src/core/faults/aim.ts';
import type { NodeId } from '../../src/core/faults/fault.ts';
import { findFaultDeclaration } from '../../src/core/faults/kinds.ts';
import { REPAIRS } from '../../src/core/faults/repair.ts';
import type { Generator, Planned } from '../../src/core/generator/generator.ts';
import { type Nanos, SECOND } from '../../src/core/world/nanos.ts';
import { own } from '../../src/core/world/own.ts';
import type { AnyParameterValues, Parameter } from '../../src/core/world/parameters.ts';
import type { RandomStream } from '../../src/core/world/random.ts';
import { watchesPrograms } from '../../src/core/world/sites.ts';
import { aimBetweenCalls, type Calls } from './calls.ts';

/** The value of `on` for a fault that is injected at its scheduled time, without waiting for an event. */
const TIME = 'time';

/** The parameter `on`, which every nemesis takes. */
export const ON = {
  type: 'choices',
  of: [...Object.keys(FAULT_EVENTS), TIME],
  default: [TIME],
  about: 'the events at which faults strike',
} as const satisfies Parameter;

/** The events at which nemeses aim some of their faults unless `on` says otherwise. */
const DEFAULT_EVENTS: Readonly<Record<string, readonly FaultEvent[]>> = {
  kill: ['response', 'before-response', 'after-sync'],
  disk: ['response', 'response', 'before-sync', 'after-sync'],
};

/** The fraction of episodes that are aimed at one of the `DEFAULT_EVENTS`. */
const DEFAULT_AIMED_SHARE = 1 / 3;

/** How long a fault waits for an event that the test has asked for. */
const REQUESTED_EVENT_TIMEOUT: Nanos = 2 * SECOND;

export interface EventOptions {
  /** The name and the parameters of the nemesis. */
  readonly name: string;
  readonly parameters: AnyParameterValues;
  /** Whether to use the `DEFAULT_EVENTS` if the parameter `on` is absent. */
  readonly byDefault: boolean;
  /** A separate random stream, so that aiming does not change which faults the nemesis draws. */
  readonly random: RandomStream;
  readonly calls?: Calls | undefined;
}

/** The error message for a real-time run whose nemeses ask for events or sites. */
export const NO_EVENTS =
  'faults can be aimed at events (on), sites or the steps of recoveries only in virtual time';

/** Whether a nemesis or its parameters ask for events or sites, which only virtual time has. */
export function asksForEvents(name: string, { aimedAt }: AnyParameterValues): boolean {
  return watchesPrograms(name) || (Array.isArray(aimedAt) && aimedAt.some((event) => event !== TIME));
}

/** Aims the first fault of each episode at an event. The other faults of the episode follow at the same moment. */
export function aimedAtEvents(faults: Generator, options: EventOptions): Generator {
  const chooseAim = aimChooser(options);
  if (chooseAim === undefined) return faults;
  let isFirst = true;
  return {
    next(context) {
      const step = faults.next(context);
      if (step === 'done') return step;
      if ('pending' in step) {
        isFirst ||= step.pending.until !== undefined;
        return step;
      }
      const { op } = step;
      if (!isFirst || Object.hasOwn(REPAIRS, op.f)) return step;
      isFirst = false;
      // The nemesis may have aimed the fault itself.
      const aim = isAimed(op.value) ? undefined : withCalls(chooseAim(), op, options);
      return aim === undefined ? step : { op: { ...op, value: { ...(op.value as object), ...aim } } };
    },
    observe: faults.observe?.bind(faults),
  };
}

/** The events that a user may choose in order to crash a service while it handles a request. */
const AMID_REQUESTS: readonly (FaultEvent | undefined)[] = ['before-response', 'any'];

/** A service that keeps its state on other hosts does its work in calls, so some of its crashes are moved between those. */
function withCalls(aim: Aim | undefined, op: Planned, { calls, parameters }: EventOptions): Aim | undefined {
  if (calls === undefined || findFaultDeclaration(op.f)?.process !== 'killed') return aim;
  const isMovable = parameters.aimedAt === undefined ? aim === undefined : AMID_REQUESTS.includes(aim?.on);
  return (
    (isMovable ? aimBetweenCalls(calls, (op.value as { readonly node: NodeId }).node) : undefined) ?? aim
  );
}

function aimChooser({
  name,
  parameters,
  byDefault,
  random,
}: EventOptions): (() => Aim | undefined) | undefined {
  const requested = parameters.aimedAt as readonly (FaultEvent | typeof TIME)[] | undefined;
  if (requested !== undefined)
    return () => {
      const on = random.pick(requested);
      return on === TIME ? undefined : { on, within: REQUESTED_EVENT_TIMEOUT };
    };
  const defaults = byDefault ? own(DEFAULT_EVENTS, name) : undefined;
  return defaults && (() => (random.chance(DEFAULT_AIMED_SHARE) ? { on: random.pick(defaults) } : undefined));
}
