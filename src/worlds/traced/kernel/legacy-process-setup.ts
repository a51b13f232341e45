import type { Semantics } from '../../../core/world/semantics.ts';
import type { ProgramSetup } from '../trace/launch.ts';
import { type Limits, PROCESS_LIMIT } from './resource-limits.ts';

/** Returns the setup of a new program without the parts that these semantics lack. */
export function programSetupFor(semantics: Semantics, setup: ProgramSetup): ProgramSetup {
  return {
    ...setup,
    clock: {
      ...setup.clock,
      ...(semantics.unbrokenClockLoops && { yields: false }),
      ...(semantics.unbrokenCounterLoops && { countsTime: false }),
      ...(semantics.frozenClockReads && { advances: false }),
    },
    ...(semantics.inexactCalls && { signalFrameBytes: null }),
  };
}

/** Returns the optional ptrace stops of a new process without those that these semantics lack. */
export function stopsFor<Stops extends { readonly protections: boolean }>(
  { inexactCalls }: Semantics,
  stops: Stops,
): Stops {
  return inexactCalls ? { ...stops, protections: false } : stops;
}

/** Returns the resource limits that a command starts with under these semantics, unless its container sets them. */
export function defaultLimitsFor({ inexactCalls }: Semantics): Limits {
  return inexactCalls ? new Map() : PROCESS_LIMIT;
}
