/** The result for one bug. Plain data: a line of the results file. */
export interface Measurement {
  readonly name: string;
  /** The labelled cause, and the answer of `momus why`. Absent if the bug was not found. */
  readonly cause?: string;
  readonly answer?: string;
  readonly runs?: number;
  /** Whether the verdict lists the fault. Absent if the bug needs none. */
  readonly isInVerdict?: boolean;
  /** Whether `why` names the cause, or for a seeded bug a fault or message next to it. */
  readonly isNamed?: boolean;
  /** Whether `why` names a fault of the labelled kind, or no fault where none is needed. */
  readonly isOfKind?: boolean;
}
