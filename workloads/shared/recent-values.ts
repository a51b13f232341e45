import type { Key } from '../../histories/op.ts';
import type { RandomStream } from '../../src/core/world/random.ts';

/** How many values of a key are remembered. */
const MAX_VALUES = 4;
/** Probability of choosing the latest value outright, since it is the most likely to be current. */
const LATEST_PROBABILITY = 0.75;

/** Tracks the values recently seen in each register, so that a compare-and-set has a chance to succeed. */
export class RecentValues {
  private readonly seen = new Map<Key, unknown[]>();

  /** Records a value that the register has just held. */
  note(key: Key, value: unknown): void {
    const values = this.seen.get(key);
    if (values === undefined) {
      this.seen.set(key, [value]);
    } else if (values[0] !== value) {
      values.unshift(value);
      if (values.length > MAX_VALUES) values.pop();
    }
  }

  /** Usually returns the latest value, and sometimes an older one. Returns the initial value, null, if none was seen. */
  draw(key: Key, random: RandomStream): unknown {
    const values = this.seen.get(key) ?? [null];
    return random.chance(LATEST_PROBABILITY) ? values[0] : random.pick(values);
  }
}
