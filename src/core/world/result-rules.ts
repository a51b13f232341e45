/** The expectations of a workload for the responses of client programs. Plain data. */
export interface ResultRules {
  /** Whether integers beyond 2^53 must be numbers, because the workload computes with them. */
  readonly roundsIntegers: boolean;
  /** Whether responses may have session tokens. */
  readonly movesSessions: boolean;
  /** By function. A function that is not listed has an optional result. */
  readonly operations: Readonly<Record<string, ResultRule>>;
}

export interface ResultRule {
  /** A `nullable` result may be omitted if it is null, and an `emptiable` one if it is empty or 0. The `steps` of a transaction may be omitted if they only write. */
  readonly result: 'none' | 'optional' | 'nullable' | 'emptiable' | 'steps' | 'required';
  /** Whether its argument may have strings, which must stay strings even if they look like integers. */
  readonly takesText: boolean;
  /** The errors that checkers use as observations, such as `mismatch`. */
  readonly fails?: readonly string[] | undefined;
}
