import type { Verdict } from '../../../checkers/checker.ts';
import { formatTime } from '../../../checkers/history/describe.ts';
import { propertyOf } from '../../core/errors/property-of.ts';
import { framesOf } from '../../core/errors/stack-frames.ts';
import { type Thrown, thrownBy } from '../../core/errors/thrown.ts';
import type { Nanos } from '../../core/world/nanos.ts';

/** Maximum number of stack frames shown for the exception. */
const MAX_FRAMES = 4;

/**
 * Collects the exceptions that a client or its libraries throw outside any operation. They are not violations, so the
 * run continues and is checked. But the client may be broken afterwards, so the run cannot pass.
 */
export class ClientErrors {
  private first: (Thrown & { readonly time: Nanos }) | undefined;
  private count = 0;

  add(thrown: Thrown, time: Nanos): void {
    this.first ??= { ...thrown, time };
    this.count++;
  }

  /** Catches uncaught client exceptions in this thread while `body` runs (real-time worlds). Momus's own exceptions stay fatal. */
  async catchDuring<T>(body: () => Promise<T>, now: () => Nanos): Promise<T> {
    const onError = (error: unknown) => {
      const frames = framesOf(String(propertyOf(error, 'stack') ?? ''), '');
      if (!frames.some(({ of }) => of !== 'momus')) throw error;
      this.add(thrownBy(error), now());
    };
    process.on('uncaughtException', onError);
    return body().finally(() => process.off('uncaughtException', onError));
  }

  verdicts(): Verdict[] {
    if (this.first === undefined) return [];
    const { error, at, stack, time } = this.first;
    const more = this.count > 1 ? `, the first of ${this.count}` : '';
    const reason = `a client threw an uncaught exception at ${formatTime(time)}${more}: ${error}${at === undefined ? '' : ` at ${at}`}`;
    const frames = stack.length > 1 ? stack.slice(0, MAX_FRAMES).map((frame) => `at ${frame}`) : [];
    const notes = [...frames, 'the run continued, and its whole history was checked'];
    return [{ checker: 'clients', valid: 'unknown', reason, notes, anomalies: [], counts: {}, vacuous: [] }];
  }
}
