import { framesOf } from '../../errors/stack-frames.ts';
import { failureOf, type Place } from './failure.ts';

/** Maximum number of promises whose origin is kept. */
const MAX_ORIGINS = 100;

/** Tracks where code last waited. Each `await` creates a promise, so the promises' origins are the awaiting lines. */
export class AwaitedLines {
  private readonly origins: Error[] = [];

  /** Records where a promise was created. `origin` is an error that was created at the same point to capture the stack. */
  add(origin: Error): void {
    this.origins.push(origin);
    if (this.origins.length > MAX_ORIGINS) this.origins.shift();
  }

  /** Returns the latest origin in the user's code. Call it while the simulated process is alive, since that process formats the stacks. */
  last(): Place | undefined {
    const last = this.origins.findLast(({ stack = '' }) =>
      framesOf(stack, '').some(({ of }) => of === 'user'),
    );
    return last && failureOf(last);
  }
}
