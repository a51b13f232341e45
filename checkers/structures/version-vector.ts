/**
 * A version vector (Parker et al. 1983): the number of updates from each replica. A missing replica counts as
 * 0.
 */
export type VersionVector = Readonly<Record<string, number>>;

/** Identifies an update by its origin replica and its one-based sequence number there. */
export interface UpdateName {
  readonly origin: string;
  readonly number: number;
}

export function isVersionVector(value: unknown): value is VersionVector {
  return (
    typeof value === 'object' &&
    value !== null &&
    !Array.isArray(value) &&
    Object.values(value).every((n) => Number.isInteger(n) && n >= 0)
  );
}

/** Whether the vector includes the update. */
export function includes(vector: VersionVector, { origin, number }: UpdateName): boolean {
  return (vector[origin] ?? 0) >= number;
}

/** Parses a name such as `n1:5`, the fifth update of n1. Returns undefined for anything else. */
export function parseUpdateName(text: unknown): UpdateName | undefined {
  if (typeof text !== 'string') return undefined;
  const colon = text.lastIndexOf(':');
  const number = Number(text.slice(colon + 1));
  return colon > 0 && Number.isInteger(number) && number > 0
    ? { origin: text.slice(0, colon), number }
    : undefined;
}

export function formatUpdateName({ origin, number }: UpdateName): string {
  return `${origin}:${number}`;
}

/** Total number of updates in the vector. */
export function total(vector: VersionVector): number {
  return Object.values(vector).reduce((sum, n) => sum + n, 0);
}

/** Canonical text of a vector, equal for equal vectors. */
export function vectorText(vector: VersionVector): string {
  return Object.entries(vector)
    .filter(([, n]) => n > 0)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([origin, n]) => `${origin}:${n}`)
    .join();
}
