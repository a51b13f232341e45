import type { Verdict } from '../../../checkers/checker.ts';
import type { HistoryFormat } from '../../../histories/format.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { PageData } from '../../report/html/page.ts';

/** The runs that a page is to show, and the file of the page. Plain data. */
export interface PageTask {
  readonly file: string;
  /** The command with which the user invokes Momus, such as `npx momus`. */
  readonly momus: string;
  /** One run, or two runs to show side by side. */
  readonly runs: readonly PageRun[];
}

/** A `PageTask` as the page thread receives it. */
export interface PageThreadTask extends PageTask {
  /** Identifies the worker processes that the thread borrows to replay tests of unmodified programs (see `lendProcesses`). */
  readonly loan: string;
}

export type PageRun = StoredRun | RecordedHistory | NewRun;

/** A stored run, identified by its directory. A run in virtual time is replayed for the page; other runs show their recorded events. */
export interface StoredRun {
  readonly folder: string;
  /** Whether to trace a value that the run lost, and store its trail with the run. */
  readonly follows?: boolean;
}

/** A history in a file, which any tool may have recorded. */
export interface RecordedHistory {
  readonly history: string;
  /** The file name as the user typed it. */
  readonly name: string;
  /** Whether values are `[key value]` tuples. Undefined if the user did not specify it. */
  readonly tuples: boolean | undefined;
  readonly format: HistoryFormat | undefined;
  readonly concurrentProcesses: boolean;
  /** The verdicts, which refer to events by their numbers in the file. */
  readonly verdicts: readonly Verdict[];
  readonly facts: PageData['facts'];
}

/** A test that is run only for the page. */
export interface NewRun {
  readonly spec: TestSpec;
  readonly title: string;
}

/** The page thread's final message. */
export type PageMessage = 'written' | { readonly failed: string };
