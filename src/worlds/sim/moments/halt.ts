import type { NodeId } from '../../../core/faults/fault.ts';
import type { Halt } from '../../../core/world/halt.ts';
import type { AskForInput } from '../../../core/world/program-input.ts';
import type { Simulation } from '../simulation.ts';

/** A run at its halt: everything before the moment has happened, and nothing of what comes at it or later. */
export interface HaltedRun {
  readonly sim: Simulation;
  /** Its hosts, where these run unmodified programs. */
  readonly hosts?: HostsOfRun | undefined;
}

/** Hosts on which commands can be run, besides the programs that are there. */
export interface HostsOfRun {
  readonly names: readonly NodeId[];
  /** Whether any program was ever started there, and not only functions of the test. */
  hasPrograms(host: NodeId): boolean;
  /** Why nothing runs on a host that had programs; null: something does, or they have come to their end. */
  whyDown(host: NodeId): string | null;
  execute(host: NodeId, command: CommandAtHalt): void;
  /** Evaluates an expression in the simulated Node program of a host. A text says why it can't. Absent: there are no such programs. */
  evaluate?(host: NodeId, expression: string, done: (result: Evaluated) => void): string | null;
}

/** The value of an expression as Node would print it, or the error. */
export interface Evaluated {
  readonly text: string;
  readonly isError: boolean;
}

export interface CommandAtHalt {
  readonly command: readonly [program: string, ...args: string[]];
  /** Its standard input; absent: there is none. */
  readonly input?: AskForInput | undefined;
  onOutput(stream: 'stdout' | 'stderr', text: string): void;
  /** `exitCode`: null where a fault has ended it, or it can't be run; `error` then says why. */
  onEnd(end: { readonly exitCode: number | null; readonly error: string | null }): void;
}

/**
 * Called at the moment, in the thread of the run, as code of the host: it may use real time, files and so on. Time stands still for the whole run until its promise settles.
 * Then the run goes on, and is the very same if nothing was changed. An error ends it.
 */
export type AtHalt = (run: HaltedRun, task: unknown) => void | Promise<void>;

/** Halts a run that has not begun. A program that is blocked at the moment, as by `execFileSync`, first comes to the end of its call. */
export function haltIn(run: HaltedRun, halt: Halt | undefined): void {
  if (halt === undefined) return;
  const { at, module, task } = halt;
  run.sim.halts.add(at, () =>
    holdTime(run, async () => {
      const { atHalt } = (await import(module)) as { readonly atHalt: AtHalt };
      await atHalt(run, task);
    }),
  );
}

/** Lets no virtual time pass until `act`, which may take real time, has settled. An error ends the run. */
export function holdTime({ sim }: HaltedRun, act: () => Promise<void>): void {
  sim.needsHost = true;
  sim.hostWork.push(act);
}
