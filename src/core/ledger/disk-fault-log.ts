import type { Fault, NodeId } from '../faults/fault.ts';

interface Exposure {
  readonly what: string;
  /** Whether the fault had already ended when the servers were started. */
  readonly over: boolean;
}

/** Tracks the injected disk faults that each node's servers were exposed to. An exposed server may exit without that being a bug. */
export class DiskFaultLog {
  private readonly active = new Map<NodeId, string>();
  private readonly exposures = new Map<NodeId, Exposure>();
  private readonly damaged = new Map<NodeId, string>();

  /** Records a fault or a repair. Histories store the descriptions, and `isDiskErrorExcuse` reads their last word. */
  inject(fault: Fault): void {
    if (fault.kind === 'disk/eio') this.begin(fault.node, 'its disk was failing (disk/eio)');
    else if (fault.kind === 'disk/enospc') this.begin(fault.node, 'its disk was full (disk/enospc)');
    else if (fault.kind === 'disk/bit-flip')
      this.damaged.set(fault.node, 'bits on its disk were flipped (disk/bit-flip)');
    else if (fault.kind === 'disk/corrupt')
      this.damaged.set(fault.node, 'its data was corrupted (disk/corrupt)');
    else if (fault.kind === 'disk/heal') this.active.delete(fault.node);
  }

  healAll(): void {
    this.active.clear();
  }

  /**
   * Records that a node's servers are starting. An exposure carries over to one restart, because the kernel
   * reports a failed write to the next process that syncs the file.
   */
  start(node: NodeId): void {
    const before = this.exposures.get(node);
    const what = this.active.get(node);
    this.exposures.delete(node);
    if (what !== undefined) this.exposures.set(node, { what, over: false });
    else if (before?.over === false) this.exposures.set(node, { ...before, over: true });
  }

  /** Returns the disk fault that would explain an exit of this node's servers, if any. */
  of(node: NodeId): string | undefined {
    return this.exposures.get(node)?.what ?? this.damaged.get(node);
  }

  private begin(node: NodeId, what: string): void {
    this.active.set(node, what);
    this.exposures.set(node, { what, over: false });
  }
}
