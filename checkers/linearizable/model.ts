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
 * `rulesOut` and `additive` only speed up checking.
 */
export interface Model<S> {
  readonly name: string;
  /** Returns the initial state. */
  init(): S;
  /** The state after `op` in `state`, or undefined when `op` can't happen there with this result. */
  step(state: S, op: ModelOperation): S | undefined;
  /** Whether two states are equal. */
  equal(a: S, b: S): boolean;
  /**
   * The part of the object that `op` is about, if parts are independent of each other; undefined: all of it.
   */
  partition?(op: ModelOperation): Key | undefined;
  /** A hash, equal for equal states. Default: the state's JSON. */
  hash?(state: S): string | number;
  /** A state in words. */
  describe?(state: S): string;
  /**
   * `none`: never changes the state. `overwrite`: always possible, and the next state depends on `op` alone.
   */
  effect?(op: ModelOperation): 'none' | 'overwrite' | undefined;
  /**
   * Whether no operations other than overwrites lead from `state` to one in which `op` is possible. May say
   * false.
   */
  rulesOut?(state: S, op: ModelOperation): boolean;
  /**
   * Whether operations add up: each changes the state by an amount of its own, whatever the state, and amounts with equal
   * sums change it alike.
   */
  readonly additive?: boolean | undefined;
  /**
   * Whether a failure with this error is a result that the model must explain. Other failures are ignored.
   */
  refuses?(f: string, error: string | undefined): boolean;
}

/** A model of any state. */
// biome-ignore lint/suspicious/noExplicitAny: each model has its own states, which only itself sees
export type AnyModel = Model<any>;
