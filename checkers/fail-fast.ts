import type { Op } from '../histories/op.ts';
import type { Checker } from './checker.ts';

/** Where a run ended that was to go on only until a violation. */
export interface EarlyEnd {
  /** The checker that found the violation. */
  readonly checker: string;
  /** Index of the event at which it did, and when that was, ns. */
  readonly event: number;
  readonly time: number;
}

/** Stops a run at the first violation that its checkers can find before its end. */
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

  /** `stop` at the event that shows the violation. */
  onEvent(op: Op): 'stop' | undefined {
    if (this.end !== undefined) return undefined;
    const found = this.online.find(({ observer }) => observer.observe(op) !== null);
    if (found === undefined) return undefined;
    this.end = { checker: found.checker, event: op.index, time: op.time };
    return 'stop';
  }
}
