import type { Nanos } from '../../core/world/nanos.ts';
import type { VirtualKernel } from './kernel/machine.ts';

/** Finds out when others can count on a program that runs. What it returns is called whenever the program begins to listen. */
export type Readiness = (start: ProgramStart) => () => void;

export interface ProgramStart {
  readonly machine: VirtualKernel;
  /** Since when others wait for the program, through all its restarts. */
  readonly since: Nanos;
  /** How it ended last, while others waited; null: it has not. */
  readonly lastEnd: ProgramEnd | null;
  /** Whether it has ended, or was started again since. */
  isOver(): boolean;
  ready(): void;
  /** Others can't count on the program, and are to wait no longer. */
  fail(why: string): void;
}

/** The end of a program that ended by itself. */
export interface ProgramEnd {
  readonly code: number;
  readonly error: string;
  readonly log: readonly string[];
}

interface Listeners {
  readonly machine: VirtualKernel;
  /** Whether the program is gone for good. */
  isGone(): boolean;
  onReady(): void;
  onFailure(why: string): void;
}

/** Watches whether others can count on a program, which may end and be started again meanwhile: one that does so all the time never gets ready. */
export class ReadinessWatch {
  private readonly readiness: Readiness;
  private readonly listeners: Listeners;
  /** The newest look at the program; null: it has ended, and is to be started again. */
  private look: { onListening(): void } | null = null;
  /** Since when others wait for it; null: they can count on it. */
  private since: Nanos | null = null;
  private lastEnd: ProgramEnd | null = null;

  constructor(readiness: Readiness, listeners: Listeners) {
    this.readiness = readiness;
    this.listeners = listeners;
  }

  /** The program was started. */
  begin(): void {
    const { machine, isGone, onReady, onFailure } = this.listeners;
    this.since ??= machine.now;
    const look = { onListening() {} };
    this.look = look;
    const isOver = () => isGone() || this.look !== look;
    const decide = (report: () => void) => {
      if (isOver()) return;
      this.since = null;
      this.lastEnd = null;
      report();
    };
    look.onListening = this.readiness({
      ...{ machine, since: this.since, lastEnd: this.lastEnd, isOver },
      ready: () => decide(onReady),
      fail: (why) => decide(() => onFailure(why)),
    });
  }

  /** The program has ended, and is to be started again. */
  end(end: ProgramEnd): void {
    this.look = null;
    this.lastEnd = end;
  }

  /** Others want to know anew. */
  lookAgain(): void {
    this.since ??= this.listeners.machine.now;
    if (this.look !== null) this.begin();
  }

  onListening(): void {
    this.look?.onListening();
  }
}
