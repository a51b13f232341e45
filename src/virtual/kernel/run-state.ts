import type { KnownWaits } from '../trace/instructions.ts';

/** State that the machines of one run share. Anything that can influence a run belongs here and not in a module, where the next run in the same process would see it. */
export interface RunState {
  readonly waits: KnownWaits;
}

const STATES = new WeakMap<object, RunState>();

/** The state of the run that this simulation performs. */
export function runStateOf(sim: object): RunState {
  const state = STATES.get(sim) ?? { waits: new Map() };
  STATES.set(sim, state);
  return state;
}
