/** Asks the user who types the standard input of a program for more of it. `take` gets that, or null at its end. */
export type AskForInput = (take: (more: Uint8Array | null) => void) => void;
