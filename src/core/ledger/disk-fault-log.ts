import type { Fault, NodeId } from '../faults/fault.ts';
import type { Nanos } from '../world/nanos.ts';

/**
 * How the death of a process relates to a failed disk call. `immediate`: the thread that got the error ended the process, without
 * blocking or communicating first. `unrelated`: that thread had gone back to serving, or no call had failed since the node started.
 */
export type Reaction = 'immediate' | 'unrelated';

/** The evidence of a world that sees system calls. */
export interface FailedCalls {
  /** When a call last failed with EIO; null if none has. */
  readonly ioErrorAt: Nanos | null;
  /** For the process that has just died. Absent if the calls do not decide, as when another thread got the error. */
  readonly reaction?: Reaction | undefined;
}

/** The injected disk faults that a node's programs were exposed to. Plain data. */
export interface DiskExposure {
  /** A failing or full disk. `age` is the time since a call last failed or could have failed; null if none did. */
  readonly error?: { readonly text: string; readonly age: Nanos | null } | undefined;
  /** Whether the disk was full, so that a write may have been short. */
  readonly wasFull?: boolean | undefined;
  readonly reaction?: Reaction | undefined;
  /** Describes the fault that has damaged its files. */
  readonly damage?: string | undefined;
}

const ERROR_TEXTS = {
  'disk/eio': 'its disk was failing (disk/eio)',
  'disk/enospc': 'its disk was full (disk/enospc)',
} as const;

interface ErrorPeriod {
  readonly kind: keyof typeof ERROR_TEXTS;
  healedAt: Nanos | null;
  /** Whether the programs were started after the repair. */
  hasRestarted: boolean;
}

/** Tracks the injected disk faults that each node's programs were exposed to. `judgeExit` decides which exits they excuse. */
export class DiskFaultLog {
  private readonly now: () => Nanos;
  /** The latest period of each kind, by node. */
  private readonly periods = new Map<NodeId, ErrorPeriod[]>();
  private readonly damaged = new Map<NodeId, string>();

  constructor(now: () => Nanos) {
    this.now = now;
  }

  /** Records a fault or a repair. */
  inject(fault: Fault): void {
    if (fault.kind === 'disk/eio' || fault.kind === 'disk/enospc') {
      const others = this.periodsOf(fault.node).filter(({ kind }) => kind !== fault.kind);
      this.periods.set(fault.node, [...others, { kind: fault.kind, healedAt: null, hasRestarted: false }]);
    } else if (fault.kind === 'disk/bit-flip')
      this.damaged.set(fault.node, 'bits on its disk were flipped (disk/bit-flip)');
    else if (fault.kind === 'disk/corrupt')
      this.damaged.set(fault.node, 'its data was corrupted (disk/corrupt)');
    else if (fault.kind === 'disk/heal') this.heal(fault.node);
  }

  healAll(): void {
    for (const node of this.periods.keys()) this.heal(node);
  }

  /**
   * Records that a node's programs are starting. An exposure carries over to one restart, because the kernel
   * reports a failed write to the next process that syncs the file.
   */
  start(node: NodeId): void {
    const remaining = this.periodsOf(node).filter(({ hasRestarted }) => !hasRestarted);
    for (const period of remaining) period.hasRestarted = period.healedAt !== null;
    this.periods.set(node, remaining);
  }

  /** Whether a node's programs were exposed to any disk fault. */
  has(node: NodeId): boolean {
    return this.periodsOf(node).length > 0 || this.damaged.has(node);
  }

  /** Returns the exposure of a node's programs. Without `FailedCalls`, any call during the fault may have failed. */
  of(node: NodeId, { ioErrorAt, reaction }: Partial<FailedCalls> = {}): DiskExposure {
    const errors = this.periodsOf(node).map(({ kind, healedAt }) => {
      const time = kind === 'disk/eio' && ioErrorAt !== undefined ? ioErrorAt : (healedAt ?? this.now());
      return { text: ERROR_TEXTS[kind], age: time === null ? null : this.now() - time };
    });
    const [error] = errors.sort((a, b) => (a.age ?? Number.MAX_VALUE) - (b.age ?? Number.MAX_VALUE));
    const wasFull = this.periodsOf(node).some(({ kind }) => kind === 'disk/enospc');
    return {
      error,
      ...(wasFull && { wasFull }),
      ...(reaction && { reaction }),
      damage: this.damaged.get(node),
    };
  }

  private heal(node: NodeId): void {
    for (const period of this.periodsOf(node)) period.healedAt ??= this.now();
  }

  private periodsOf(node: NodeId): readonly ErrorPeriod[] {
    return this.periods.get(node) ?? [];
  }
}
