import type { Key } from '../../../histories/op.ts';
import type { Anomaly } from '../../checker.ts';
import type { AnomalyName } from '../../glossary/anomalies.ts';
import { counterexample } from '../../glossary/guarantees.ts';
import { describeOp, formatValue } from '../../history/describe.ts';
import { listed, type Phrase, type Words } from '../../history/phrase.ts';
import { type Intervals, NEVER } from '../intervals.ts';

/** Describes the operations of one object in counterexamples. A row is an operation's index in `Intervals`. */
export class Narrator {
  private readonly intervals: Intervals;
  private readonly key: Key | undefined;

  constructor(intervals: Intervals, key: Key | undefined) {
    this.intervals = intervals;
    this.key = key;
  }

  /** Describes an operation, such as `process 3's enqueue(7) (1 ms to 2 ms)`. */
  say(row: number): Phrase {
    return describeOp(this.intervals.history, this.intervals.call[row]!);
  }

  list(rows: readonly number[]): Phrase {
    return listed(rows.map((row) => this.say(row)));
  }

  /** Formats the element that `row` inserted. */
  element(row: number): string {
    return formatValue(this.intervals.history.value(this.intervals.call[row]!));
  }

  anomaly(kind: AnomalyName, rows: readonly number[], all: readonly Words[]): Anomaly {
    const { call, ret } = this.intervals;
    const ops = [...new Set(rows.filter((row) => row >= 0))].map((row) =>
      ret[row] === NEVER ? call[row]! : ret[row]!,
    );
    return {
      kind,
      ...counterexample('nonlinearizable', ...all),
      ops,
      ...(this.key === undefined ? {} : { key: this.key }),
    };
  }
}
