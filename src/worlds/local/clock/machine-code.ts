/** An assembled listing. */
export interface MachineCode {
  readonly code: Uint8Array;
  /** Offsets of its labels. */
  readonly labels: Readonly<Record<string, number>>;
}

/** The code by which processes of one processor see skewed clocks. */
export interface SkewCode {
  /** Functions of the vDSO that the routine stands in for; it has a label for each. */
  readonly functions: readonly string[];
  /**
   * Assembles the routine. `head`: the kernel's own `clock_gettime`, from its beginning. `places`, counted from the routine: that `head`, the number of the block in force, and the blocks.
   * `moved`: how many bytes of the head run within the routine.
   */
  routine(
    head: Uint8Array,
    places: { readonly head: number; readonly active: number; readonly blocks: number },
  ): MachineCode & { readonly moved: number };
  /** Bytes that make a function which begins with `head` go on so far from its beginning. */
  jump(head: Uint8Array, distance: number): Uint8Array;
}
