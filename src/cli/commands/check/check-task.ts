import type { Budget, Verdict } from '../../../../checkers/checker.ts';
import type { HistoryFormat } from '../../../../histories/format.ts';
import type { Finding, Traces } from '../../../report/record/judged.ts';
import type { CheckFlags } from '../../flags/flags.ts';

/** A request to check a history file. It is plain data, because it is sent to a worker thread. */
export interface CheckTask {
  /** The file name as the user gave it. */
  readonly file: string;
  /** The path to read. For standard input, this is a temporary copy. */
  readonly path: string;
  readonly format: HistoryFormat | undefined;
  readonly flags: CheckFlags;
  readonly budget: Budget;
  /** Index of the first checker to run. The checkers before it already have a verdict. */
  readonly from: number;
}

/** A message that the thread sends after each step, so that finished checks survive if the thread dies. */
export type CheckMessage =
  | {
      readonly news: 'read';
      readonly events: number;
      readonly warnings: readonly string[];
      readonly takenFor: string | undefined;
      /** Names of all checkers, in the order in which they run. */
      readonly checkers: readonly string[];
      /** Number of checkers that have no verdict yet. */
      readonly left: number;
      readonly traces: Traces;
    }
  | { readonly news: 'judged'; readonly verdict: Verdict; readonly finding: Finding | undefined }
  /** The file does not fit in memory, so there is no verdict. */
  | { readonly news: 'too-large'; readonly message: string }
  | { readonly news: 'failed'; readonly message: string; readonly usage: boolean };
