import type { ProgramToRun } from '../process/program.ts';
import { effectOf } from '../process/signals.ts';
import type { Child, ChildListener } from './kernel.ts';

/** The part of a process that its machine uses. */
interface Process {
  receive(signal: number): void;
  pause(): void;
  resume(): void;
  retime(): void;
  kill(): void;
}

/** A process that another process of the machine has started. */
export interface ChildProcess extends Child {
  readonly program: ProgramToRun;
  readonly listener: ChildListener;
  /** Program of the test from which it descends. */
  readonly root: number;
  /** Null until it has begun. */
  process: Process | null;
  /** Whether a signal has stopped it before that. */
  isStopped: boolean;
}

/** Processes that other processes of a machine have started. They die with the program of the test from which they descend, and are not started again. */
export class Children {
  private readonly all = new Map<number, ChildProcess>();

  [Symbol.iterator](): Iterator<ChildProcess> {
    return [...this.all.values()][Symbol.iterator]();
  }

  add(pid: number, program: ProgramToRun, listener: ChildListener): ChildProcess {
    const parent = program.parent ?? pid;
    const root = this.all.get(parent)?.root ?? parent;
    const child = { pid, program, listener, root, process: null, isStopped: false };
    this.all.set(pid, child);
    return child;
  }

  has({ pid }: ChildProcess): boolean {
    return this.all.has(pid);
  }

  /** Passes on a signal, perhaps to a child that has not begun yet. */
  signal(child: ChildProcess, signal: number): void {
    if (child.process !== null) {
      child.process.receive(signal);
      return;
    }
    const { effect } = effectOf(signal, []);
    if (effect === 'ends') this.exit(child, { code: 128 + signal, signal });
    else if (effect !== 'none') child.isStopped = effect === 'stops';
  }

  /** Removes a child that has ended by itself, or by a signal. */
  exit(child: ChildProcess, end: Parameters<ChildListener['onExit']>[0]): void {
    if (!this.all.delete(child.pid)) return;
    closeFiles(child);
    child.listener.onExit(end);
  }

  /** Kills the descendants of a program; default: all. Nothing is called back. */
  kill(root?: number): void {
    for (const child of this) {
      if (root !== undefined && child.root !== root) continue;
      this.all.delete(child.pid);
      child.process?.kill();
      closeFiles(child);
    }
  }
}

/** Closes the files and pipes of a child that was killed before it began. Otherwise it has closed them itself. */
function closeFiles({ process, program }: ChildProcess): void {
  if (process === null) for (const one of program.inherited?.values() ?? []) one.close();
}
