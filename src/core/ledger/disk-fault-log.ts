import type { Fault, NodeId } from '../faults/fault.ts';

interface Trouble {
  readonly what: string;
  /** Whether it had ended when the servers were started. */
  readonly over: boolean;
}

/** Which injected disk faults the servers of each node have met: a server that met one may end, which is no mistake of its own. */
export class DiskFaultLog {
  private readonly now = new Map<NodeId, string>();
  private readonly met = new Map<NodeId, Trouble>();
  private readonly damaged = new Map<NodeId, string>();

  /** A fault begins or ends. */
  inject(fault: Fault): void {
    if (fault.kind === 'disk/eio') this.begin(fault.node, 'its disk was failing (disk/eio)');
    else if (fault.kind === 'disk/enospc') this.begin(fault.node, 'its disk was full (disk/enospc)');
    else if (fault.kind === 'disk/bit-flip')
      this.damaged.set(fault.node, 'bits on its disk were flipped (disk/bit-flip)');
    else if (fault.kind === 'disk/corrupt')
      this.damaged.set(fault.node, 'its data was corrupted (disk/corrupt)');
    else if (fault.kind === 'disk/heal') this.now.delete(fault.node);
  }

  healAll(): void {
    this.now.clear();
  }

  /**
   * The servers of a node are started. They may still meet what those before them met: the kernel reports a write that failed
   * only to the process that next syncs the file.
   */
  start(node: NodeId): void {
    const before = this.met.get(node);
    const what = this.now.get(node);
    this.met.delete(node);
    if (what !== undefined) this.met.set(node, { what, over: false });
    else if (before?.over === false) this.met.set(node, { ...before, over: true });
  }

  /** Why servers of this node may end; undefined: for no reason. */
  of(node: NodeId): string | undefined {
    return this.met.get(node)?.what ?? this.damaged.get(node);
  }

  private begin(node: NodeId, what: string): void {
    this.now.set(node, what);
    this.met.set(node, { what, over: false });
  }
}
