/** The explanation of one name, as plain data that is formatted for the terminal or for the docs. */
export interface Explanation {
  readonly name: string;
  /** The kind of thing that the name refers to: `system`, `bug of raft`, `anomaly` ... */
  readonly kind: string;
  readonly about: string;
  readonly sections: readonly Section[];
}

export interface Section {
  /** Without a heading, the section continues the introduction. */
  readonly heading?: string;
  readonly blocks: readonly Block[];
}

/** A paragraph, a bulleted list, a list of definitions, or commands with their descriptions. */
export type Block =
  | { readonly text: string }
  | { readonly items: readonly string[] }
  | { readonly terms: readonly (readonly [term: string, meaning: string])[] }
  | { readonly commands: readonly (readonly [command: string, does: string])[] };
