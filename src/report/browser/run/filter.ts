/** A filter for the picture. An empty string matches everything. */
export interface Filter {
  readonly key: string;
  /** The index of a lane. */
  readonly client: string;
  readonly node: string;
  readonly outcome: string;
}

export const NO_FILTER: Filter = { key: '', client: '', node: '', outcome: '' };
