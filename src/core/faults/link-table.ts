import { CLIENTS, type Grudge, type Link, type NodeId } from './fault.ts';
import { cutLinks } from './grudge.ts';
import type { CutMode, LinkPolicy, LinkState } from './link.ts';

/** The policy overrides of a link that no `network/shape` fault affects. */
const UNSHAPED: Partial<LinkPolicy> = {};

/**
 * The current policies of all directed links between some nodes, with partitions and traffic shaping applied. Worlds
 * consult it to deliver packets. The index of a link is `from * size + to`.
 */
export class LinkTable {
  /** Capacity, in nodes. */
  size: number;
  policies: LinkPolicy[] = [];
  states: LinkState[] = [];
  private readonly names: NodeId[];
  private readonly indexOf: Map<NodeId, number>;
  private readonly healthy: LinkPolicy;
  private shapes: Partial<LinkPolicy>[] = [];
  private cuts: (CutMode | 'none')[] = [];
  /** Policies by shape and cut mode. Links share them: 300 nodes have 90,000 links, and one fault may change half of them. */
  private readonly policyCache = new WeakMap<
    Partial<LinkPolicy>,
    Partial<Record<LinkPolicy['cut'], LinkPolicy>>
  >();

  constructor(nodes: readonly NodeId[], healthy: LinkPolicy) {
    this.size = nodes.length;
    this.names = [...nodes];
    this.indexOf = new Map(nodes.map((node, i) => [node, i]));
    this.healthy = healthy;
    this.fill();
  }

  /** Adds a node with healthy links to all others, and returns its index. Link indices may change. */
  join(node: NodeId): number {
    const nodeIndex = this.indexOf.size;
    if (nodeIndex === this.size) this.enlarge(Math.max(8, 2 * this.size));
    this.names[nodeIndex] = node;
    this.indexOf.set(node, nodeIndex);
    return nodeIndex;
  }

  private enlarge(size: number): void {
    const before = { ...this };
    Object.assign(this, { size, policies: [], states: [], shapes: [], cuts: [] });
    this.fill();
    for (let from = 0; from < before.size; from++)
      for (let to = 0; to < before.size; to++) {
        const [old, link] = [from * before.size + to, from * size + to];
        this.policies[link] = before.policies[old]!;
        this.states[link] = before.states[old]!;
        this.shapes[link] = before.shapes[old]!;
        this.cuts[link] = before.cuts[old]!;
      }
  }

  private fill(): void {
    for (let link = 0; link < this.size * this.size; link++) {
      this.policies.push(this.healthy);
      this.states.push({ lastArrival: 0, busyUntil: 0 });
      this.shapes.push(UNSHAPED);
      this.cuts.push('none');
    }
  }

  /** Returns the current policy of a link. */
  policy(from: number, to: number): LinkPolicy {
    return this.policies[from * this.size + to]!;
  }

  cut(grudge: Grudge, mode: CutMode): void {
    for (const link of this.linksCutBy(grudge)) this.setCut(link, mode);
  }

  /** Heals the cuts of `grudge`, or all cuts if it is omitted. */
  heal(grudge?: Grudge): void {
    const links = grudge === undefined ? this.cuts.keys() : this.linksCutBy(grudge);
    for (const link of links) if (this.cuts[link] !== 'none') this.setCut(link, 'none');
  }

  shape(links: readonly Link[], policy: Partial<LinkPolicy>): void {
    // Links that shared a shape object still share one afterwards.
    const changed = new Map<Partial<LinkPolicy>, Partial<LinkPolicy>>();
    for (const link of this.numbers(links)) {
      const before = this.shapes[link]!;
      if (!changed.has(before)) changed.set(before, { ...before, ...policy });
      this.shapes[link] = changed.get(before)!;
      this.refresh(link);
    }
  }

  /** Removes the shaping from the given links, or from all links. Returns the links that were shaped. */
  unshape(links?: readonly Link[]): number[] {
    const shaped: number[] = [];
    for (const link of links === undefined ? this.shapes.keys() : this.numbers(links)) {
      const shape = this.shapes[link]!;
      if (shape !== UNSHAPED && Object.keys(shape).length > 0) shaped.push(link);
    }
    for (const link of shaped) {
      this.shapes[link] = UNSHAPED;
      this.refresh(link);
    }
    return shaped;
  }

  /** Returns the sender and receiver of a link. */
  protected ends(link: number): Link {
    return [this.names[Math.floor(link / this.size)]!, this.names[link % this.size]!];
  }

  /** Returns the indices of links. Skips links to or from `CLIENTS`, unless the clients have joined the table. */
  numbers(links: readonly Link[]): number[] {
    const skipped = this.indexOf.has(CLIENTS) ? undefined : CLIENTS;
    const indexOfNode = (node: NodeId) => (node === skipped ? -1 : this.index(node));
    const numbers: number[] = [];
    for (const [from, to] of links) {
      const sender = indexOfNode(from);
      const receiver = indexOfNode(to);
      if (sender !== -1 && receiver !== -1) numbers.push(sender * this.size + receiver);
    }
    return numbers;
  }

  /** Returns the index of a node. Throws if the node is unknown. */
  index(node: NodeId): number {
    const i = this.indexOf.get(node);
    if (i === undefined) throw new Error(`no node "${node}" in this network`);
    return i;
  }

  private linksCutBy(grudge: Grudge): number[] {
    return this.numbers(cutLinks(grudge));
  }

  private setCut(link: number, cut: CutMode | 'none'): void {
    this.cuts[link] = cut;
    this.refresh(link);
  }

  private refresh(link: number): void {
    const shape = this.shapes[link]!;
    const cut = this.cuts[link]!;
    let byCut = this.policyCache.get(shape);
    if (byCut === undefined) this.policyCache.set(shape, (byCut = {}));
    this.policies[link] = byCut[cut] ??= uniform({ ...this.healthy, ...shape, cut });
  }
}

/** Gives every policy the same hidden class. Spreading creates new ones, and each deoptimizes the code that sends packets. */
function uniform({ latency, loss, duplicate, reorder, corrupt, bandwidth, cut }: LinkPolicy): LinkPolicy {
  return { latency, loss, duplicate, reorder, corrupt, bandwidth, cut };
}
