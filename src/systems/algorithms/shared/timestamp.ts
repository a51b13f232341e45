/** The logical time of a write: a counter, with the writer's name as tie-breaker. */
export interface Timestamp {
  readonly n: number;
  readonly writer: string;
}

export const NEVER: Timestamp = { n: 0, writer: '' };

export function isLater(a: Timestamp, b: Timestamp): boolean {
  return a.n !== b.n ? a.n > b.n : a.writer > b.writer;
}
