import { type GraphBuilder, VIA } from './graph.ts';

/**
 * Connects many sources to all members of a set except the source itself, in space linear in the set. It uses two
 * chains of junctions (see `VIA`): `upwards[i]` reaches members i and above, and `downwards[i]` members i and below.
 *
 * Example: with 100 members, member 40 needs only two edges instead of 99, to `downwards[39]` and `upwards[41]`.
 */
export class Fan {
  private readonly builder: GraphBuilder;
  private readonly members: readonly number[];
  private readonly indexes: Map<number, number>;
  private readonly upwards: number[] = [];
  private readonly downwards: number[] = [];

  constructor(builder: GraphBuilder, members: readonly number[]) {
    this.builder = builder;
    this.members = members;
    this.indexes = new Map(members.map((member, i) => [member, i]));
    if (members.length < 2) return;
    for (const member of members) {
      const down = this.addJunction(member, this.downwards.at(-1));
      this.downwards.push(down);
    }
    for (let i = members.length - 1; i >= 0; i--) {
      this.upwards[i] = this.addJunction(members[i]!, this.upwards[i + 1]);
    }
  }

  /** Adds edges from `from` to every member other than itself. */
  edges(from: number, kind: number, witness: number): void {
    const { builder, members } = this;
    if (members.length < 2) {
      if (members.length === 1) builder.edge(from, members[0]!, kind, witness);
      return;
    }
    const index = this.indexes.get(from);
    if (index === undefined) {
      builder.edge(from, this.upwards[0]!, kind, witness);
      return;
    }
    if (index > 0) builder.edge(from, this.downwards[index - 1]!, kind, witness);
    if (index + 1 < members.length) builder.edge(from, this.upwards[index + 1]!, kind, witness);
  }

  private addJunction(member: number, following: number | undefined): number {
    const junction = this.builder.junction();
    this.builder.edge(junction, member, VIA, -1);
    if (following !== undefined) this.builder.edge(junction, following, VIA, -1);
    return junction;
  }
}
