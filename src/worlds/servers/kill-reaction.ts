import { type Nanos, SECOND } from '../../core/world/nanos.ts';

const REACTION_TIME: Nanos = 5 * SECOND;
const TICK: Nanos = SECOND / 4;

interface ReactingNode {
  after(delay: Nanos, action: () => void): unknown;
  /** Whether a fault delays the node's processes. */
  isStalled(): boolean;
}

/** The time in which a node's other processes may react to the kill of one process. It does not elapse while the node is stalled. */
export class KillReaction {
  private readonly node: ReactingNode;
  /** Replaced at each kill, which cancels the previous countdown. */
  private window = { left: 0 };

  constructor(node: ReactingNode) {
    this.node = node;
  }

  get isPending(): boolean {
    return this.window.left > 0;
  }

  onKill(): void {
    this.window = { left: Number.POSITIVE_INFINITY };
  }

  onRestore(): void {
    const { window, node } = this;
    if (Number.isFinite(window.left)) return;
    window.left = REACTION_TIME;
    const tick = (): void => {
      if (!node.isStalled()) window.left -= TICK;
      if (window === this.window && window.left > 0) node.after(TICK, tick);
    };
    node.after(TICK, tick);
  }

  end(): void {
    this.window = { left: 0 };
  }
}
