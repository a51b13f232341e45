import type { History } from '../../../histories/history.ts';
import type { Op } from '../../../histories/op.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { type Logs, type RunFolder, writeLogs } from '../../store/run-folder.ts';
import type { Store } from '../../store/store.ts';
import { withStoreErrors } from '../../store/store-error.ts';
import { describeError, isUserError } from '../perform/describe-error.ts';
import type { Keep } from './run-task.ts';

/** A failure among several runs keeps this many bytes from the end of each log. */
const MAX_LOG_BYTES = 2 ** 26;

/** Writes one run to the store. A disk error stops the recording, but does not fail the run. */
export class Recorder {
  private readonly store: Store;
  private readonly keep: Keep;
  private folder: RunFolder | undefined;
  private id: string | undefined;
  /** Why the recording failed, if it did. */
  problem: string | undefined;

  constructor(store: Store, keep: Keep) {
    this.store = store;
    this.keep = keep;
  }

  /** The run's ID in the store. Undefined if the run was not stored, or only partly. */
  get run(): string | undefined {
    return this.problem === undefined ? this.id : undefined;
  }

  /** The directory to which the run is being written. Undefined unless `keep` is `all`. */
  get path(): string | undefined {
    return this.folder?.path;
  }

  begin(spec: TestSpec): void {
    if (this.keep !== 'all') return;
    this.attempt(() => {
      this.folder = this.store.begin(spec);
      this.id = this.folder.id;
    });
  }

  append(op: Op): void {
    this.attempt(() => this.folder?.append(op));
  }

  /** Discards the recorded events, because the run starts over. */
  restart(): void {
    this.attempt(() => this.folder?.restart());
  }

  /** Adds logs that were kept in memory to a run that is being written. */
  addLogs(logs: Logs): void {
    this.attempt(() => this.folder && withStoreErrors(this.folder.path, () => writeLogs(this.path!, logs)));
  }

  finish(outcome: Outcome, history: History, readLogs?: (maxBytes: number) => Logs | undefined): void {
    // A live event may have preceded the header that identified its credential, so write the history again.
    if (outcome.redactedFingerprint !== undefined && this.folder !== undefined) {
      this.restart();
      for (const op of history) this.append(op);
    }
    this.attempt(() => {
      if (this.folder !== undefined) this.id = this.folder.finish(outcome);
      else if (outcome.valid !== true)
        this.id = this.store.keep(outcome, history, { logs: readLogs?.(MAX_LOG_BYTES) });
    });
    const { spec, valid, fingerprint } = outcome;
    this.attempt(() => this.store.note([{ spec, valid, fingerprint, run: this.run }]));
  }

  /** Records the reason why the run has no verdict. */
  fail(reason: string): void {
    this.attempt(() => this.folder?.fail(reason));
  }

  /** Closes the files; has no effect after `finish`. */
  close(): void {
    this.attempt(() => this.folder?.close());
  }

  private attempt(write: () => void): void {
    if (this.problem !== undefined) return;
    try {
      write();
    } catch (error) {
      if (!isUserError(error)) throw error;
      this.problem = describeError(error);
    }
  }
}
