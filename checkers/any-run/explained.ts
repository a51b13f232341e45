/** Facts about an error that a world adds to its message. */
export interface Explanation {
  /** How the error escaped, such as `unhandled rejection in server.mjs`. */
  readonly how?: string | undefined;
  /** The likely cause, or the remedy: `nothing listens on api:3000; api listens on 4000`. */
  readonly hint?: string | undefined;
}

/** Formats an error message with its explanation. */
export function explained(error: string, { how, hint }: Explanation): string {
  return `${how === undefined ? '' : `${how}: `}${error}${hint === undefined ? '' : ` (${hint})`}`;
}
