import type { NodeId } from '../../faults/fault.ts';
import { type BranchPoints, RandomStream } from '../../world/random.ts';

/** Results that the dice of a run's nemeses favour. */
export interface Leaning {
  /** Whether whole numbers lean to the greatest, and with them strengths and times that are drawn on a logarithmic scale. */
  readonly strong: boolean;
  /** The node that comes first wherever one is chosen; undefined: none does. */
  readonly node: NodeId | undefined;
}

/** Draws of which a strong one is the greatest. */
const STRONG_DRAWS = 3;

/**
 * Random numbers that favour some results. Each is one that fair dice may give too, so a nemesis, also a user's, is steered without
 * knowing it, and does nothing that it couldn't do by itself.
 */
export class LoadedDice extends RandomStream {
  private readonly leaning: Leaning;

  constructor(path: string, branch: BranchPoints | null, leaning: Leaning) {
    super(path, branch);
    this.leaning = leaning;
  }

  override fork(name: string): RandomStream {
    return new LoadedDice(`${this.path}/${name}`, this.branch, this.leaning);
  }

  override int(below: number): number {
    let greatest = super.int(below);
    if (this.leaning.strong)
      for (let i = 1; i < STRONG_DRAWS; i++) greatest = Math.max(greatest, super.int(below));
    return greatest;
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
    const { node } = this.leaning;
    return node === undefined ? -1 : items.indexOf(node);
  }
}
