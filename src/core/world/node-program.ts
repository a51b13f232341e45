import type { NodeId } from '../faults/fault.ts';
import type { Nanos } from './nanos.ts';
import type { RandomStream } from './random.ts';

/** Identifies a pending client request. It is plain data, so an actor may store or forward it. */
export interface RequestId {
  readonly client: NodeId;
  readonly id: number;
}

/** The result of a handler, which may be async, although synchronous handlers are faster. A rejection crashes the node like a throw. */
export type Effect = void | Promise<void>;

/**
 * An actor: one node of a distributed algorithm, written as a state machine whose only effects go through its
 * `NodeContext`. Timers and syncs use names instead of closures, so that its state stays plain data. `M` is
 * the type of messages between nodes and `Q` the type of client requests: JSON data, or `Uint8Array` if the
 * system declares byte messages. Messages are frozen.
 */
export interface NodeProgram<M, Q = unknown> {
  /** Called first each time the process starts. Recover state from the disk here. */
  onStart?(): Effect;
  /** Handles a message from another node. */
  onMessage(from: NodeId, message: M): Effect;
  /** Handles a client's request. Respond with `context.reply`, now or later. */
  onRequest?(request: RequestId, query: Q): Effect;
  /** Called when the timer with this name fires. */
  onTimer?(name: string): Effect;
  /** Called when the sync with this tag completes. After an `error`, it is unknown what reached the disk. */
  onSynced?(tag: string, error?: DiskError): Effect;
  /** Called on every running node when an operator adds `node` to the cluster (`isWanted`) or removes it. */
  onMember?(node: NodeId, isWanted: boolean): Effect;
  /** Whether the node believes itself leader or primary. */
  leads?(): boolean;
  /**
   * The state to show in traces and reports, as plain data. Returning the same object again means that it is
   * unchanged. Default: the actor's plain fields.
   */
  state?(): Readonly<Record<string, unknown>>;
}

/**
 * An actor's only interface to the world: network, clocks, timers, disk and randomness. An exception that
 * escapes a handler kills the process and makes the run invalid (`crashed`), unless it is an injected disk
 * error.
 */
export interface NodeContext<M> {
  /** This node's name. */
  readonly id: NodeId;
  /** Every other node. */
  readonly peers: readonly NodeId[];
  /** Seeded random numbers. */
  readonly random: RandomStream;
  /** Time of day by this node's clock, ns since an arbitrary epoch: may be wrong, and may jump. */
  wallClock(): Nanos;
  /** This node's monotonic clock, in ns. It may drift, never goes back, and restarts with the process. */
  monotonic(): Nanos;
  /** Sends a message to another node. */
  send(to: NodeId, message: M): void;
  /** Responds to a client's request. */
  reply(to: RequestId, answer: unknown): void;
  /** Calls `onTimer(name)` after `delay` ns, replacing any pending timer with that name. */
  setTimer(name: string, delay: Nanos): void;
  /** Cancels the pending timer with this name. */
  cancelTimer(name: string): void;
  readonly disk: Disk;
  /** Adds an event to the trace; no effect on the node. */
  trace(event: unknown): void;
  /**
   * Exits the process deliberately, for example because its files are corrupt. The history records the
   * reason, and it does not count as a bug. The process is restarted as after a crash. Throws to leave the
   * handler.
   */
  stop(reason: string): never;
}

/** Thrown by `NodeContext.stop` to leave the handler. */
export class StoppedError extends Error {
  override readonly name = 'StoppedError';
}

export type DiskErrorCode = 'EIO' | 'ENOSPC' | 'ENOENT';

/** An error of an actor's disk. */
export class DiskError extends Error {
  override readonly name = 'DiskError';
  readonly code: DiskErrorCode;

  constructor(code: DiskErrorCode, message: string) {
    super(`${code}: ${message}`);
    this.code = code;
  }
}

/**
 * An actor's disk: text files in a flat namespace. Writes go to a cache that the node's own reads see, and
 * survive a power failure only after `sync`. Killing the process loses no writes, but data read after a
 * restart may still be unsynced, so sync before relying on it. Methods throw `DiskError`.
 */
export interface Disk {
  /** The whole content, or null when there is no such file. */
  read(file: string): string | null;
  /** Appends to a file, creating it if needed. */
  append(file: string, data: string): void;
  /** Replaces the content. */
  write(file: string, data: string): void;
  /** Atomically renames a file, replacing `to`. Durable only after a sync. */
  rename(from: string, to: string): void;
  /** Deletes a file. Durable only after a sync. */
  remove(file: string): void;
  /** The names of all files. */
  list(): string[];
  /**
   * Starts making all writes, renames and removals so far durable, then calls the actor's `onSynced(tag)`.
   * Syncs complete in the order in which they started. A failed sync discards all unsynced changes.
   */
  sync(tag: string): void;
}
