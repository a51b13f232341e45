import { isObservation, isReadName } from '../../../../checkers/any-run/reads.ts';
import { type HiddenState, hiddenStateOf } from '../../../../histories/hidden-state.ts';

/** A way in which the history misrepresents the values of the operations named `f`. Plain data. */
export interface ValueFlaw {
  readonly f: string;
  /** Index of the first affected event. */
  readonly event: number;
  /** Absent if a read returned nothing, so that its argument was recorded as its result. */
  readonly hidden?: HiddenState;
}

/**
 * The operations, besides reads, whose results checkers compare. Other results are ignored, since an update may
 * return anything, such as a `Response`.
 */
const RETURNS_DATA: readonly string[] = ['dequeue', 'pop', 'generate', 'txn', 'echo', 'propose'];

/** Matches the placeholder, such as `[Map]`, for an object that a real program could not send. */
const PLACEHOLDER = /^\[([A-Z][a-z]\w+)\]$/;

/** Collects the values that `record` could not keep faithfully. They matter only if a checker examines their operations. */
export class ValueFlaws {
  private readonly flaws = new Map<string, ValueFlaw>();

  get all(): ValueFlaw[] {
    return [...this.flaws.values()];
  }

  onArgument(f: string, event: number, value: unknown): void {
    const hidden = hiddenIn(value);
    if (hidden !== undefined) this.add({ f, event, hidden });
  }

  onResult(f: string, event: number, argument: unknown, result: unknown): void {
    if (result === undefined && argument !== null && isReadName(f)) this.add({ f, event });
    if (result === undefined || !(isObservation(f) || RETURNS_DATA.includes(f))) return;
    this.onArgument(f, event, result);
  }

  private add(flaw: ValueFlaw): void {
    const id = [flaw.f, flaw.hidden?.className, flaw.hidden?.extent].join(' ');
    if (!this.flaws.has(id)) this.flaws.set(id, flaw);
  }
}

function hiddenIn(value: unknown): HiddenState | undefined {
  // The program may really have sent this string, so report only that fields may be missing.
  const [, className] = (typeof value === 'string' && PLACEHOLDER.exec(value)) || [];
  if (className !== undefined) return { className, extent: 'fields' };
  try {
    return hiddenStateOf(value);
  } catch {
    // A user-defined getter threw.
    return undefined;
  }
}
