/** An assembled listing. */
export interface MachineCode {
  readonly code: Uint8Array;
  /** Offsets of its labels. */
  readonly labels: Readonly<Record<string, number>>;
}

/** Generates the clock-skew code for one CPU architecture. */
export interface SkewCode {
  /** The vDSO functions that the routine replaces. The routine has a label for each. */
  readonly functions: readonly string[];
  /**
   * Assembles the routine. `head` is the code of the original `clock_gettime`. `offsets` holds offsets from the start of
   * the routine: to that function, to the index of the active parameter block, and to the blocks. In the result,
   * `moved` is the number of prologue bytes that were relocated into the routine.
   */
  routine(
    head: Uint8Array,
    offsets: { readonly head: number; readonly active: number; readonly blocks: number },
  ): MachineCode & { readonly moved: number };
  /** Encodes a jump of `distance` bytes that overwrites the start of a function, whose code is `head`. */
  jump(head: Uint8Array, distance: number): Uint8Array;
}
