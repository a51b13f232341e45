/** Requests more standard input for a program from the user. `take` receives the bytes, or null at the end of the input. */
export type InputRequester = (take: (more: Uint8Array | null) => void) => void;
