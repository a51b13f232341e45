import type { Narration } from '../../causal/missed-write.ts';
import type { Words } from '../../history/phrase.ts';

/** A counterexample to a session guarantee. All numbers are micro-operations. */
export type SessionViolation =
  /** A cycle of writes to one key, each of which must precede the next. */
  | { readonly cycle: readonly number[] }
  /** `read` returned the write `future`, which its own session made later. */
  | { readonly read: number; readonly future: number }
  /** `read` lacks `missed` or has it out of order, although the operations `because` require it. */
  | {
      readonly read: number;
      readonly missed: number;
      readonly because: readonly number[];
      explain(narration: Narration): Words;
    };
