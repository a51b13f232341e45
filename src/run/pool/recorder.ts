import type { History } from '../../../histories/history.ts';
import type { Op } from '../../../histories/op.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { RunFolder } from '../../store/run-folder.ts';
import type { Store } from '../../store/store.ts';
import { describeError, isUsage } from '../perform/describe-error.ts';
import type { Keep } from './run-task.ts';

/** Writes one run into the store. A disk that fails costs the record and not the run. */
export class Recorder {
  private readonly store: Store;
  private readonly keep: Keep;
  private folder: RunFolder | undefined;
  private id: string | undefined;
  /** The reason why the record is incomplete; undefined while it is not. */
  problem: string | undefined;

  constructor(store: Store, keep: Keep) {
    this.store = store;
    this.keep = keep;
  }

  /** The run's id in the store; undefined where it can't be replayed from there. */
  get run(): string | undefined {
    return this.problem === undefined ? this.id : undefined;
  }

  /** The folder in which the run is being written; undefined where only failing runs are kept, once they are over. */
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

  /** Forgets the events so far: the run begins anew. */
  restart(): void {
    this.attempt(() => this.folder?.restart());
  }

  finish(outcome: Outcome, history: History): void {
    this.attempt(() => {
      if (this.folder !== undefined) this.id = this.folder.finish(outcome);
      else if (outcome.valid !== true) this.id = this.store.keep(outcome, history);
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
      if (!isUsage(error)) throw error;
      this.problem = describeError(error);
    }
  }
}
