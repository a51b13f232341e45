/** A named comparison of Momus with a known result. `run` throws if they disagree. */
export type Comparison = readonly [name: string, run: () => void | Promise<void>];
