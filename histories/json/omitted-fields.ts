/** An operation whose `process` or `f` may be missing. */
interface PartialOp {
  readonly process?: unknown;
  readonly type?: unknown;
  readonly f?: unknown;
  readonly value?: unknown;
}

/**
 * Fills in the fields that Elle's examples omit. `f` becomes `txn` if the value is a transaction. If no operation has a
 * `process`, alternating invocations and completions go to process 0. A completion without an invocation gets its own
 * process, so that its position implies no order.
 */
export class OmittedFields {
  private hasMissingProcess = false;
  private hasSeenProcess = false;
  private isOpen = false;
  private processes = 0;

  fill(event: unknown): unknown {
    if (typeof event !== 'object' || event === null || Array.isArray(event)) return event;
    const { process, f, value, type }: PartialOp = event;
    const fName = f ?? (isTransaction(value) ? 'txn' : undefined);
    if (process !== undefined && process !== null) {
      this.hasSeenProcess = true;
      return f === fName ? event : { ...event, f: fName };
    }
    return this.hasSeenProcess ? event : { ...event, f: fName, process: this.nextProcess(type) };
  }

  /** Returns a warning if processes had to be filled in. */
  warning(): string | undefined {
    return this.hasMissingProcess
      ? 'operations have no process; alternating invocations and completions are assigned to one process'
      : undefined;
  }

  private nextProcess(type: unknown): number | undefined {
    this.hasMissingProcess = true;
    if (type !== 'invoke') {
      if (!this.isOpen) return ++this.processes;
      this.isOpen = false;
      return 0;
    }
    // Give up if a call is already open: it would be ambiguous which call a completion belongs to.
    if (this.isOpen) return undefined;
    this.isOpen = true;
    return 0;
  }
}

/** Whether a value is a list of micro-operations like `[:append :x 1]` and `[:r :x nil]`. */
function isTransaction(value: unknown): boolean {
  return (
    Array.isArray(value) &&
    value.length > 0 &&
    value.every((micro) => Array.isArray(micro) && ['r', 'w', 'append'].includes(micro[0] as string))
  );
}
