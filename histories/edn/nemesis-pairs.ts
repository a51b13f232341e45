/**
 * Pairs nemesis events, for which Jepsen writes both the invocation and the completion as `:info`. An event completes
 * the preceding open event if both have the same function.
 */
export class NemesisPairs {
  private open: string | undefined;

  /** Returns the real type of a nemesis event with function `f` that the file records as `info`. */
  typeOfInfo(f: string): 'invoke' | 'info' {
    const completes = this.open === f;
    this.open = completes ? undefined : f;
    return completes ? 'info' : 'invoke';
  }
}
