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

/** Publishes the requests and responses of one machine, so that faults can be timed relative to them. */
export class Traffic {
  /** Called in the middle of a system call. */
  readonly observers = new Set<(event: TrafficEvent) => void>();
  /** Whether a pending fault must precede all further responses. Senders must then call `hold` instead of sending. */
  isHolding = false;
  private readonly held: Release[] = [];

  get isObserved(): boolean {
    return this.observers.size > 0;
  }

  notify(event: TrafficEvent): void {
    for (const observer of this.observers) observer(event);
  }

  hold(release: Release): void {
    this.held.push(release);
  }

  release(sends: boolean): void {
    for (const release of this.held.splice(0)) release(sends);
  }
}
