import type { CycleEdge } from '../graph/path-search.ts';
import type { WeakModel } from './visibility.ts';

/** A counterexample to a weak model. */
export type WeakViolation =
  /** The transaction of `read` had seen `visible`, which wrote the key, and yet read the initial version. */
  | { readonly model: WeakModel; readonly visible: number; readonly read: number }
  /** A cycle of transactions, each of which must precede the next. */
  | { readonly model: WeakModel; readonly cycle: readonly CycleEdge[] };
