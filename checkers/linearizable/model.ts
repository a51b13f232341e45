import type { Key } from '../../histories/op.ts';

/** An operation as a model sees it. */
export interface ModelOperation<A = unknown, R = unknown> {
  readonly f: string;
  /** The value of the invocation. */
  readonly argument: A;
  /** The value of the completion; undefined when there is none. */
  readonly result: R;
  /**
   * `info`: the result is unknown, so any result is acceptable. `fail` occurs only for errors that `refuses`
   * selects.
   */
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly process: number;
}

/**
 * A deterministic sequential specification of an object. States are immutable. `partition`, `hash`, `effect`,
 * `rulesOut`, `additive` and `towards` only speed up checking.
 */
export interface Model<S> {
  readonly name: string;
  /** Returns the initial state. */
  init(): S;
  /** The state after `op` in `state`, or undefined when `op` can't happen there with this result. */
  step(state: S, op: ModelOperation): S | undefined;
  /** Whether two states are equal. */
  equal(a: S, b: S): boolean;
  /** Returns the independent part of the object that `op` touches, or undefined if it touches all parts. */
  partition?(op: ModelOperation): Key | undefined;
  /** A hash, equal for equal states. Default: the state's JSON. */
  hash?(state: S): string | number;
  /** Formats a state for messages. */
  describe?(state: S): string;
  /**
   * `none`: never changes the state. `overwrite`: always possible, and the next state depends on `op` alone.
   */
  effect?(op: ModelOperation): 'none' | 'overwrite' | undefined;
  /** Whether `op` cannot become possible from `state` without an overwrite. Returning false is always safe. */
  rulesOut?(state: S, op: ModelOperation): boolean;
  /**
   * Whether operations are additive: each changes the state by a fixed amount, and amounts with equal sums
   * have the same effect.
   */
  readonly additive?: boolean | undefined;
  /**
   * For an additive model whose updates are always possible: selects updates, such that `read` cannot become possible from `state`
   * without at least one of them.
   */
  towards?(state: S, read: ModelOperation): (update: ModelOperation) => boolean;
  /**
   * Whether a failure with this error is a result that the model must explain. Other failures are ignored.
   */
  refuses?(f: string, error: string | undefined): boolean;
}

/** A model of any state. */
// biome-ignore lint/suspicious/noExplicitAny: each model has its own state type, which no other code inspects
export type AnyModel = Model<any>;
