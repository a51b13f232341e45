import { CLIENTS, type Grudge, type NodeId } from '../../../core/faults/fault.ts';
import type { CutMode } from '../../../core/faults/link.ts';

interface Held {
  readonly line: number;
  send(): void;
}

/**
 * Partitions between clients and nodes. Each direction is a numbered line: with n nodes, lines 0 to n - 1 lead to the nodes, and lines n to
 * 2n - 1 lead back to the clients.
 */
export class ClientCuts {
  private readonly nodes: ReadonlyMap<NodeId, number>;
  private readonly modes: (CutMode | 'none')[];
  /** Requests and responses that a partition delays, in order. They model TCP retransmission. */
  private held: readonly Held[] = [];

  constructor(nodes: ReadonlyMap<NodeId, number>) {
    this.nodes = nodes;
    this.modes = new Array(2 * nodes.size).fill('none');
  }

  mode(line: number): CutMode | 'none' {
    return this.modes[line]!;
  }

  /** Calls `send` once the line is healed, unless the node's connections are reset first. */
  hold(line: number, send: () => void): void {
    this.held = [...this.held, { line, send }];
  }

  cut(grudge: Grudge, mode: CutMode): void {
    for (const line of this.lines(grudge)) this.modes[line] = mode;
  }

  /** Heals the cuts of `grudge`, or by default all cuts. */
  heal(grudge?: Grudge): void {
    for (const line of grudge === undefined ? this.modes.keys() : this.lines(grudge))
      this.modes[line] = 'none';
    const released = this.held.filter(({ line }) => this.mode(line) === 'none');
    this.held = this.held.filter(({ line }) => this.mode(line) !== 'none');
    for (const { send } of released) send();
  }

  /** Drops the delayed messages between the clients and a node. */
  forget(node: number): void {
    this.held = this.held.filter(({ line }) => line % this.nodes.size !== node);
  }

  private lines(grudge: Grudge): number[] {
    const lines: number[] = [];
    for (const [node, i] of this.nodes) {
      if (grudge[node]?.includes(CLIENTS)) lines.push(i);
      if (grudge[CLIENTS]?.includes(node)) lines.push(this.nodes.size + i);
    }
    return lines;
  }
}
