import type { Verdict } from '../../../checkers/checker.ts';
import type { HistoryFormat } from '../../../histories/format.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Shown } from '../../report/html/page.ts';

/** The runs that a page is to show, and the file of the page. Plain data. */
export interface PageTask {
  readonly file: string;
  /** The command by which this user calls Momus. */
  readonly momus: string;
  /** Two are shown beside each other. */
  readonly runs: readonly PageRun[];
}

/** That task, as the thread gets it. */
export interface PageThreadTask extends PageTask {
  /** The loan of the processes in which it repeats tests of unmodified programs. */
  readonly loan: string;
}

export type PageRun = StoredRun | RecordedHistory | NewRun;

/** A run in the store, by its folder. Runs of the sim world are repeated for the page; of others it shows the records. */
export interface StoredRun {
  readonly folder: string;
  /** Whether to follow a value that the run lost, and to store its trail with the run. */
  readonly follows?: boolean;
}

/** A history in a file, which any tool may have recorded. */
export interface RecordedHistory {
  readonly history: string;
  /** Name that the user gave it. */
  readonly name: string;
  /** Whether its values are tuples `[key value]`, where the user said so. */
  readonly tuples: boolean | undefined;
  readonly format: HistoryFormat | undefined;
  readonly concurrentProcesses: boolean;
  /** They name events by the numbers in the file. */
  readonly verdicts: readonly Verdict[];
  readonly facts: Shown['facts'];
}

/** A test that is run for the page alone. */
export interface NewRun {
  readonly spec: TestSpec;
  readonly title: string;
}

/** The message of the thread at its end. */
export type PageMessage = 'written' | { readonly failed: string };
