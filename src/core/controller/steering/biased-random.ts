import type { NodeId } from '../../faults/fault.ts';
import { type BranchPoints, RandomStream } from '../../world/random.ts';

/** The bias of the nemeses' random generator. */
export interface RandomBias {
  /** Whether to bias integers upwards. This also makes faults stronger and longer, since those values are derived from integers. */
  readonly strong: boolean;
  /** The node that is preferred whenever a node is chosen, if any. */
  readonly node: NodeId | undefined;
}

/** With `strong`, an integer is the maximum of this many draws. */
const STRONG_DRAWS = 3;

/**
 * A biased random generator. It returns only results that an unbiased generator could return, so it steers any nemesis,
 * including a user's, without making it do anything that it could not do by itself.
 */
export class BiasedRandom extends RandomStream {
  private readonly bias: RandomBias;

  constructor(path: string, branch: BranchPoints | null, leaning: RandomBias) {
    super(path, branch);
    this.bias = leaning;
  }

  override fork(name: string): RandomStream {
    return new BiasedRandom(`${this.path}/${name}`, this.branch, this.bias);
  }

  override int(below: number): number {
    let max = super.int(below);
    if (this.bias.strong) for (let i = 1; i < STRONG_DRAWS; i++) max = Math.max(max, super.int(below));
    return max;
  }

  override pick<T>(items: readonly T[]): T {
    const drawn = super.pick(items);
    return items[this.favouredIn(items)] ?? drawn;
  }

  override shuffle<T>(items: readonly T[]): T[] {
    const drawn = super.shuffle(items);
    const favoured = this.favouredIn(drawn);
    if (favoured > 0) drawn.unshift(...drawn.splice(favoured, 1));
    return drawn;
  }

  private favouredIn(items: readonly unknown[]): number {
    const { node } = this.bias;
    return node === undefined ? -1 : items.indexOf(node);
  }
}
