import type { Op } from '../histories/op.ts';
import type { Checker } from './checker.ts';

/** The point at which a run was stopped because of a violation. */
export interface EarlyEnd {
  /** The checker that found the violation. */
  readonly checker: string;
  /** Index and time (ns) of the event at which it found the violation. */
  readonly event: number;
  readonly time: number;
  /** Set if only the workload and the faults ended there. */
  readonly hasFinalReads?: true;
}

/** Stops a run at the first violation that an online checker finds. */
export class FailFast {
  /** Where the run was stopped. */
  end: EarlyEnd | undefined;
  private readonly online;

  constructor(checkers: readonly Pick<Checker, 'name' | 'online'>[]) {
    this.online = checkers.flatMap((checker) => {
      const observer = checker.online?.();
      return observer === undefined ? [] : [{ checker: checker.name, observer }];
    });
  }

  /** Returns `stop` at the event that reveals a violation. */
  onEvent(op: Op): 'stop' | undefined {
    if (this.end !== undefined) return undefined;
    const found = this.online.find(({ observer }) => observer.observe(op) !== null);
    if (found === undefined) return undefined;
    this.end = { checker: found.checker, event: op.index, time: op.time };
    return 'stop';
  }
}
