import type { NodeId } from '../../../core/faults/fault.ts';
import { type LiarState, type LiePolicy, lie, newLiar, noteValues } from '../../../core/faults/lie.ts';
import { signedAnew } from '../../../core/text/signature.ts';
import type { RandomStream } from '../../../core/world/random.ts';

/** A Byzantine node's messages to its peers, in place of those of its program. */
export class Liar {
  private readonly node: NodeId;
  private readonly random: RandomStream;
  private policy: LiePolicy | null = null;
  private state: LiarState = newLiar();

  constructor(node: NodeId, random: RandomStream) {
    this.node = node;
    this.random = random;
  }

  /** Begins to lie, or ends it and forgets the messages seen. */
  lies(policy: LiePolicy | null): void {
    this.policy = policy;
    if (policy === null) this.state = newLiar();
  }

  observe(message: unknown): void {
    if (this.policy !== null) noteValues(this.state, message);
  }

  /**
   * Messages to send in place of one of the program. Falsified ones have a valid signature of this node, but not of
   * others.
   */
  says(message: unknown): readonly unknown[] {
    if (this.policy === null) return [message];
    return lie(this.policy, this.state, message, this.random).map((said) =>
      said === message ? said : signedAnew(this.node, said),
    );
  }
}
