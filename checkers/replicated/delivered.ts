import { identity } from '../history/identity.ts';
import {
  formatUpdateName,
  includes,
  isVersionVector,
  parseUpdateName,
  total,
  type VersionVector,
  vectorText,
} from '../structures/version-vector.ts';

/** The set of updates that a replica reports as delivered. */
export interface Delivered {
  /** A canonical serialization, equal for equal sets. */
  readonly key: string;
  readonly size: number;
  /** Whether the set contains the update whose name has this identity. */
  has(id: unknown): boolean;
  /** Names of the latest updates. A replica that has these has the whole set. */
  readonly latest: readonly unknown[];
}

/** Parses a list of update names or a version vector. Returns undefined for anything else. */
export function deliveredOf(updates: unknown): Delivered | undefined {
  if (Array.isArray(updates)) return ofNames(updates);
  return isVersionVector(updates) ? ofVector(updates) : undefined;
}

function ofNames(names: readonly unknown[]): Delivered {
  const ids = new Set(names.map(identity));
  return {
    key: JSON.stringify([...ids].map((id) => JSON.stringify(id)).sort()),
    size: ids.size,
    has: (id) => ids.has(id),
    latest: names,
  };
}

function ofVector(vector: VersionVector): Delivered {
  return {
    key: vectorText(vector),
    size: total(vector),
    has(id) {
      const name = parseUpdateName(id);
      return name !== undefined && includes(vector, name);
    },
    latest: Object.entries(vector)
      .filter(([, n]) => n > 0)
      .map(([origin, number]) => formatUpdateName({ origin, number })),
  };
}
