import type { NodeId } from '../../../core/faults/fault.ts';
import { type LiarState, type LiePolicy, lie, newLiar, noteValues } from '../../../core/faults/lie.ts';
import { recomputeSignatures } from '../../../core/text/signature.ts';
import type { RandomStream } from '../../../core/world/random.ts';

/** Falsifies the messages that a Byzantine node sends to its peers. */
export class Liar {
  private readonly node: NodeId;
  private readonly random: RandomStream;
  private policy: LiePolicy | null = null;
  private state: LiarState = newLiar();

  constructor(node: NodeId, random: RandomStream) {
    this.node = node;
    this.random = random;
  }

  /** Sets the lie policy. Null makes the node honest and clears the observed messages. */
  setPolicy(policy: LiePolicy | null): void {
    this.policy = policy;
    if (policy === null) this.state = newLiar();
  }

  observe(message: unknown): void {
    if (this.policy !== null) noteValues(this.state, message);
  }

  /**
   * Returns the messages to send in place of `message`. Falsified messages are validly signed by this node, but cannot
   * forge other nodes' signatures.
   */
  falsify(message: unknown): readonly unknown[] {
    if (this.policy === null) return [message];
    return lie(this.policy, this.state, message, this.random).map((sent) =>
      sent === message ? sent : recomputeSignatures(this.node, sent),
    );
  }
}
