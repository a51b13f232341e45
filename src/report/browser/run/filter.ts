/** A filter for the picture. An empty string matches everything. */
export interface Filter {
  readonly key: string;
  /** An index into the header's `processes`. */
  readonly process: string;
  readonly node: string;
  readonly outcome: string;
}

export const NO_FILTER: Filter = { key: '', process: '', node: '', outcome: '' };
