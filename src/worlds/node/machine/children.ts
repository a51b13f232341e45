import type { ProgramToRun } from '../process/program.ts';
import { effectOf } from '../process/signals.ts';
import type { Child, ChildListener } from './kernel.ts';

/** The process operations that a machine uses. */
interface Process {
  receive(signal: number): void;
  pause(): void;
  resume(): void;
  retime(): void;
  kill(): void;
}

/** A process started by another process on the same machine. */
export interface ChildProcess extends Child {
  readonly program: ProgramToRun;
  readonly listener: ChildListener;
  /** PID of the top-level program that this process descends from. */
  readonly root: number;
  /** Null until it has started. */
  process: Process | null;
  /** Whether a signal stopped it before it started. */
  isStopped: boolean;
}

/** The child processes on a machine. A child is killed together with its top-level ancestor, and is never restarted. */
export class Children {
  private readonly byPid = new Map<number, ChildProcess>();

  [Symbol.iterator](): Iterator<ChildProcess> {
    return [...this.byPid.values()][Symbol.iterator]();
  }

  add(pid: number, program: ProgramToRun, listener: ChildListener): ChildProcess {
    const parent = program.parent ?? pid;
    const root = this.byPid.get(parent)?.root ?? parent;
    const child = { pid, program, listener, root, process: null, isStopped: false };
    this.byPid.set(pid, child);
    return child;
  }

  has({ pid }: ChildProcess): boolean {
    return this.byPid.has(pid);
  }

  /** Delivers a signal, even to a child that has not started yet. */
  signal(child: ChildProcess, signal: number): void {
    if (child.process !== null) {
      child.process.receive(signal);
      return;
    }
    const { effect } = effectOf(signal, []);
    if (effect === 'ends') this.exit(child, { code: 128 + signal, signal });
    else if (effect !== 'none') child.isStopped = effect === 'stops';
  }

  /** Removes a child that exited or was killed by a signal, and notifies its listener. */
  exit(child: ChildProcess, end: Parameters<ChildListener['onExit']>[0]): void {
    if (!this.byPid.delete(child.pid)) return;
    closeFiles(child);
    child.listener.onExit(end);
  }

  /** Kills the descendants of `root`, or all children. Listeners are not notified. */
  kill(root?: number): void {
    for (const child of this) {
      if (root !== undefined && child.root !== root) continue;
      this.byPid.delete(child.pid);
      child.process?.kill();
      closeFiles(child);
    }
  }
}

/** Closes the inherited files and pipes of a child that never started. A started process closes them itself. */
function closeFiles({ process, program }: ChildProcess): void {
  if (process === null) for (const file of program.inherited?.values() ?? []) file.close();
}
