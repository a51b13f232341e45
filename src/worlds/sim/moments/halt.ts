import type { NodeId } from '../../../core/faults/fault.ts';
import type { Halt } from '../../../core/world/halt.ts';
import type { InputRequester } from '../../../core/world/program-input.ts';
import type { Simulation } from '../simulation.ts';

/** A run that is halted at a point in time. All earlier events have happened, and no event at that time or later has. */
export interface HaltedRun {
  readonly sim: Simulation;
  /** The hosts, if the run has unmodified programs. */
  readonly hosts?: HostsOfRun | undefined;
}

/** Access to the hosts of a halted run, for running commands alongside their programs. */
export interface HostsOfRun {
  readonly names: readonly NodeId[];
  /** Whether a program was ever started on the host. Functions of the test that ran there do not count. */
  hasPrograms(host: NodeId): boolean;
  /** The reason why a host's programs are down. Null if a program is running, or if all have finished normally. */
  whyDown(host: NodeId): string | null;
  execute(host: NodeId, command: CommandAtHalt): void;
  /** Evaluates an expression in a host's simulated Node.js program. Returns an error message if it cannot. Absent if the run has no such programs. */
  evaluate?(host: NodeId, expression: string, done: (result: Evaluated) => void): string | null;
}

/** The value of an expression as Node.js would print it, or the error. */
export interface Evaluated {
  readonly text: string;
  readonly isError: boolean;
}

export interface CommandAtHalt {
  readonly command: readonly [program: string, ...args: string[]];
  /** Standard input, if the command has any. */
  readonly input?: InputRequester | undefined;
  onOutput(stream: 'stdout' | 'stderr', text: string): void;
  /** `exitCode` is null if a fault killed the command or it could not start. `error` then gives the reason. */
  onEnd(end: { readonly exitCode: number | null; readonly error: string | null }): void;
}

/**
 * The callback of a halt. It runs in the run's thread but outside the simulation, so it may use real time and files. Virtual time is frozen until
 * its promise settles. The run then continues exactly as it would have, unless the callback changed something. An error ends the run.
 */
export type HaltCallback = (run: HaltedRun, task: unknown) => void | Promise<void>;

/** Schedules a halt in a run that has not started. A program that is blocked at that time, as by `execFileSync`, first completes its call. */
export function scheduleHalt(run: HaltedRun, halt: Halt | undefined): void {
  if (halt === undefined) return;
  const { at, module, task } = halt;
  run.sim.halts.add(at, () =>
    holdTime(run, async () => {
      const { atHalt } = (await import(module)) as { readonly atHalt: HaltCallback };
      await atHalt(run, task);
    }),
  );
}

/** Freezes virtual time until `work`, which may take real time, has settled. An error ends the run. */
export function holdTime({ sim }: HaltedRun, work: () => Promise<void>): void {
  sim.needsHost = true;
  sim.hostWork.push(work);
}
