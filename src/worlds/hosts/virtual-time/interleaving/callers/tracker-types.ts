import type * as AsyncHooks from 'node:async_hooks';
import type { Untyped } from '../../../../node/realm/internals.ts';

/** Receives the stacks of a program's calls. */
export interface CallerListener {
  /** The program is about to write to a socket. `stack` is empty if the caller is unknown. */
  begin(id: number, stack: string): void;
  end(id: number): void;
  /** Replaces the stack of a write, once it has turned out to be wrong or has been found. */
  correct(id: number, stack: string): void;
}

/** The parts of a Node.js process that the tracker uses. */
export interface TrackedRealm {
  readonly hooks: typeof AsyncHooks;
  readonly Socket: Untyped;
  readonly Error: ErrorConstructor;
}

/** A stack with frames outside of drivers, and the work that began there. */
export interface Origin {
  readonly sites: readonly NodeJS.CallSite[];
  readonly key: string;
  readonly isInProject: boolean;
  /** Set if V8 has found the frames by following `await`s, so that they certainly wait for the current work. */
  readonly isAwaiting: boolean;
  /** Set if it returns a connection to a pool, which may then send the statement of another request. */
  readonly isRelease: boolean;
  /** For the frames of a library, the nearest origin in the project. */
  readonly parent: Origin | undefined;
  /** The numbers of its promises. */
  created: number;
  pending: number;
}

/** The cause of the code that is running. */
export interface Context {
  readonly origin: Origin;
  /** Set if a response has led here. It continues the origin's call only if it settles no promise, as between a prepare and its execution. */
  readonly response?: Response | undefined;
}

/** One write to a socket. */
export interface Write {
  readonly id: number;
  origin: Origin | undefined;
}

/** The handling of data that a socket has received. */
export interface Response {
  hasSettled: boolean;
  /** The writes that it has led to. */
  readonly writes: Write[];
  /** The origins of the promises that it has settled. */
  readonly receivers: Set<Origin>;
}
