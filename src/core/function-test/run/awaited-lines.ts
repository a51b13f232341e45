import { framesOf } from '../../errors/stack-frames.ts';
import { failureOf, type Place } from './failure.ts';

/** Largest number of promises whose origin is kept. */
const MOST = 100;

/** Lines at which code began to wait, by the promises that it made: each `await` makes one. */
export class AwaitedLines {
  private readonly made: Error[] = [];

  /** Records a promise by an error that was created together with it, whose stack shows the line. */
  add(calls: Error): void {
    this.made.push(calls);
    if (this.made.length > MOST) this.made.shift();
  }

  /** Finds the last such line of the user's own code. Call it where stacks of these errors can be made. */
  last(): Place | undefined {
    const last = this.made.findLast(({ stack = '' }) => framesOf(stack, '').some(({ of }) => of === 'user'));
    return last && failureOf(last);
  }
}
