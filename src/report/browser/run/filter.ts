/** A filter for the picture; empty strings let everything through. */
export interface Filter {
  readonly key: string;
  /** The number of a lane. */
  readonly client: string;
  readonly node: string;
  readonly outcome: string;
}

export const NO_FILTER: Filter = { key: '', client: '', node: '', outcome: '' };
