import type { NodeId } from '../../core/faults/fault.ts';
import type { FileEvent } from '../../core/protocols/disk.ts';
import type { Nanos } from '../../core/world/nanos.ts';

/**
 * A request that a machine's program has read, or a response that it is about to send. Both have the same `id`. On sockets, a request is data read
 * from a connection that another machine opened, and a response is data written to that connection.
 */
export type TrafficEvent =
  | { readonly call: 'request'; readonly id: unknown; readonly content: unknown }
  /** `isFirst` is false for the later parts of a response. */
  | {
      readonly call: 'response';
      readonly id: unknown;
      readonly isFirst: boolean;
      readonly content?: unknown;
    };

/** Sends a response that was held back if `sends` is true, and otherwise drops it. */
export type Release = (sends: boolean) => void;

/** One direction of a connection, as a fault sees it. */
export interface Direction {
  hold(): Release;
  resetSender(): Release;
  resetBothEnds(): void;
}

/** A request that a machine's program is about to send: its first write after connecting to another machine, or after reading from it. */
export interface Call {
  readonly peer: NodeId;
  readonly content: Uint8Array;
  /** The number of responses that the machine has sent before. Two calls for one request usually have the same number. */
  readonly responses: number;
  readonly request: Direction;
  readonly response: Direction;
}

/** A system call that is about to change or sync a file. */
export interface FileCall {
  readonly name: string;
  readonly file: string;
  /** The simulated Node.js process that makes it. */
  readonly owner: object | null;
  /** Makes the call fail with EIO. */
  fail(): void;
  /** Lets a held call proceed. Undefined if the call blocks a simulated process, and so cannot be held. */
  readonly resume: (() => void) | undefined;
}

/** Receives a file operation before it is performed. `owner` is the simulated Node.js process that performs it. */
export type DiskGate = (
  event: FileEvent,
  owner: { readonly program: { readonly cwd: string } } | null,
) => void;

/** Receives a call, and the machine's previous one. */
export type CallObserver = (call: Call, previous: Call | undefined) => void;

/** Publishes the requests and responses of one machine, so that faults can be timed relative to them. */
export class Traffic {
  /** Called in the middle of a system call. */
  readonly observers = new Set<(event: TrafficEvent) => void>();
  /** Whether a pending fault must precede all further responses. Senders must then call `hold` instead of sending. */
  isHolding = false;
  /** Like `observers` and `isHolding`, for the calls that the machine makes. */
  readonly callObservers = new Set<CallObserver>();
  isHoldingCalls = false;
  /** Called in the middle of each send to a machine, with its name. */
  readonly sendObservers = new Set<(peer: NodeId) => void>();
  /** Called before each change of a file. Returns true to hold the call. */
  fileGate: ((call: FileCall) => boolean) | null = null;
  /** Like `fileGate`, but also for reads and locks. It is not called while `fileGate` is set. */
  diskGate: DiskGate | null = null;
  /** Called when a job of Node's thread pool has ended. Returns true if it calls `finish` later. */
  jobGate: ((name: string, owner: object, finish: () => void) => boolean) | null = null;
  /** The time of the last call to each other machine. */
  private readonly calledAt = new Map<NodeId, Nanos>();
  /** The number of responses that the machine has sent on sockets. */
  responses = 0;
  private lastCall: Call | undefined;
  private readonly held: Release[] = [];

  get isObserved(): boolean {
    return this.observers.size > 0;
  }

  notify(event: TrafficEvent): void {
    for (const observer of this.observers) observer(event);
  }

  noteSend(peer: NodeId): void {
    if (this.sendObservers.size === 0) return;
    for (const observer of this.sendObservers) observer(peer);
  }

  peersSince(time: Nanos): NodeId[] {
    return [...this.calledAt].flatMap(([peer, at]) => (at >= time ? [peer] : []));
  }

  noteCall(call: Call, now: Nanos): void {
    const { lastCall } = this;
    this.lastCall = call;
    this.calledAt.set(call.peer, now);
    for (const observer of this.callObservers) observer(call, lastCall);
  }

  hold(release: Release): void {
    this.held.push(release);
  }

  release(sends: boolean): void {
    for (const release of this.held.splice(0)) release(sends);
  }
}
