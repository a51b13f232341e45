// Effects that an operation can have on the state.

/** May change the state arbitrarily. */
export const ANY = 0;
/** Never changes the state. */
export const NONE = 1;
/** Is possible in every state, and the next state depends on the operation alone. */
export const OVERWRITE = 2;
/** A marker event rather than an operation. It happens at a fixed time, in any state, and rules nothing out. */
export const GIVEN = 3;
/** Like `GIVEN`, but it may end a state that an open operation could still have observed. */
export const LATE = 4;

/** Result of `step` if the operation cannot happen in the state. */
export const IMPOSSIBLE = -1;

/** An object's states and transitions. Equal operations form a *class*, and have the same transitions. */
export interface Automaton {
  /** The initial state. States are numbered from 0. */
  readonly initial: number;
  /** Number of states that have appeared so far, and the memory they take, in bytes. */
  readonly size: number;
  readonly bytes: number;
  /** The state after an operation of class `operation` in `state`, or `IMPOSSIBLE`. */
  step(operation: number, state: number): number;
  /**
   * Whether only an overwrite can make an operation of this class possible again. Returning false is always
   * safe.
   */
  readonly rulesOut?: ((operation: number, state: number) => boolean) | undefined;
  /** See `Model.towards`. */
  readonly towards?: ((observer: number, state: number) => (operation: number) => boolean) | undefined;
}

/** The operations on one object, encoded as numbers, in invocation order. */
export interface SearchProblem {
  readonly count: number;
  /** Times of invocation; all times are distinct. */
  readonly call: Int32Array;
  /** Times of completion; `NEVER` when pending. */
  readonly ret: Int32Array;
  /** Class of each operation. */
  readonly kind: Int32Array;
  /** 1 if the operation may have had no effect. */
  readonly optional: Uint8Array;
  /** Effect of each class: `ANY`, `NONE`, `OVERWRITE`, `GIVEN` or `LATE`. */
  readonly effect: Uint8Array;
  readonly automaton: Automaton;
  /** Whether optional operations stay possible forever and are additive (`Model.additive`). */
  readonly additive?: boolean | undefined;
  /**
   * Restricts the problem to the operations before time `cut`, and makes all but `mandatory` optional.
   * Overrides the default in `minimal.ts`.
   */
  readonly relaxed?: ((mandatory: readonly number[], cut: number) => SearchProblem) | undefined;
}
