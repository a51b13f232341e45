import type { EventLine } from './event.ts';
import { HistoryFileError } from './history-file-error.ts';
import type { OpType } from './op.ts';

interface Call {
  readonly f: string;
  readonly key: EventLine['key'];
  readonly line: number;
}

/** A completion whose call was made before the file begins. */
export interface EarlierCall {
  readonly f: string;
  readonly type: OpType;
  /** The position of the completion. */
  readonly end: number;
}

/**
 * Validates the processes of a history file. Each process must have at most one open call, and may complete only the
 * call that it invoked; otherwise events would be left unpaired and unchecked. There are four exceptions:
 * - Events of the nemesis are not validated.
 * - A client may log a note, which is an `info` event of a function that is never invoked.
 * - A file may consist only of completions. The start times of its operations are then unknown.
 * - The first event of a process may complete a call that was made before the file begins.
 */
export class Calls {
  private readonly path: string;
  /** The open call of each process seen so far, or null if it has none. */
  private readonly open = new Map<number, Call | null>();
  private readonly invokedFunctions = new Set<string>();
  /** The error for the first completion without a call. It is thrown only if the file turns out to have invocations. */
  private firstUnpaired: HistoryFileError | undefined;
  /** The error for each function's first `info` without a call. It is thrown only if the function turns out to be invoked. */
  private readonly notes = new Map<string, HistoryFileError>();
  private readonly earlier: EarlierCall[] = [];

  /** `path` is used in error messages. */
  constructor(path: string) {
    this.path = path;
  }

  /** Validates the event at this position of the history. Throws a `HistoryFileError` if it is invalid. */
  take({ process, type, f, key = null }: EventLine, position: number, line: number): void {
    if (process === 'nemesis') return;
    const call = this.open.get(process);
    if (type === 'invoke') {
      if (call)
        throw new HistoryFileError(
          this.path,
          line,
          `process ${process} calls ${f}, but its ${call.f} on line ${call.line} is still open; a process has one open call ` +
            'at a time: complete that one (as info if it got no response), or let momus check --concurrent-processes give ' +
            'each call its own process',
        );
      if (this.firstUnpaired !== undefined) throw this.firstUnpaired;
      this.invokedFunctions.add(f);
      this.open.set(process, { f, key, line });
    } else if (call?.f === f) {
      if (key !== null && call.key !== null && String(key) !== String(call.key))
        throw new HistoryFileError(
          this.path,
          line,
          `process ${process} completes ${f} with the key ${JSON.stringify(key)}, but its invocation on line ${call.line} has the key ` +
            `${JSON.stringify(call.key)}; give both events the same key`,
        );
      this.open.set(process, null);
    } else if (call === undefined) {
      this.open.set(process, null);
      this.earlier.push({ f, type, end: position });
    } else this.onUnpairedCompletion({ process, type, f }, call, line);
  }

  /**
   * Returns the completions of calls that were made before the file begins. Throws a `HistoryFileError` for an unpaired
   * `info` that is not a note.
   */
  end(): readonly EarlierCall[] {
    for (const [f, error] of this.notes) if (this.invokedFunctions.has(f)) throw error;
    if (this.invokedFunctions.size === 0) return [];
    return this.earlier.filter(({ f, type }) => type !== 'info' || this.invokedFunctions.has(f));
  }

  private onUnpairedCompletion({ process, type, f }: EventLine, call: Call | null, line: number): void {
    const open = call === null ? 'no call is open' : `its open call is the ${call.f} on line ${call.line}`;
    const error = new HistoryFileError(
      this.path,
      line,
      `process ${process} completes ${f}, but ${open}; add the missing invocation, or delete the line`,
    );
    if (call !== null || (type !== 'info' && this.invokedFunctions.size > 0)) throw error;
    if (type !== 'info') this.firstUnpaired ??= error;
    else if (!this.notes.has(f)) this.notes.set(f, error);
  }
}
