import type { Budget, Verdict } from '../../../../checkers/checker.ts';
import type { HistoryFormat } from '../../../../histories/format.ts';
import type { Finding, Traces } from '../../../report/record/judged.ts';
import type { CheckFlags } from '../../flags/flags.ts';

/** A history file for a thread to judge. Plain data. */
export interface CheckTask {
  /** Name that the user gave it. */
  readonly file: string;
  /** The path to read. For standard input, this is a temporary copy. */
  readonly path: string;
  readonly format: HistoryFormat | undefined;
  readonly flags: CheckFlags;
  readonly budget: Budget;
  /** How many of the checkers have a verdict already. */
  readonly from: number;
}

/** A message from the thread after each step, so that finished checks survive if the thread dies. Plain data. */
export type CheckNews =
  | {
      readonly news: 'read';
      readonly events: number;
      readonly warnings: readonly string[];
      readonly takenFor: string | undefined;
      /** Names of the checkers, in their order. */
      readonly checkers: readonly string[];
      /** How many of them have no verdict yet. */
      readonly left: number;
      readonly traces: Traces;
    }
  | { readonly news: 'judged'; readonly verdict: Verdict; readonly finding: Finding | undefined }
  /** The file is larger than memory, so there is no verdict. */
  | { readonly news: 'too-large'; readonly message: string }
  | { readonly news: 'failed'; readonly message: string; readonly usage: boolean };
