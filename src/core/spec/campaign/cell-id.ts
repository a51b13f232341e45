import { createHash } from 'node:crypto';
import { NEWEST_SEMANTICS } from '../../world/semantics.ts';
import { plainSpec } from '../file/format.ts';
import type { Cell } from './campaign.ts';

type Test = Pick<Cell, 'resolved' | 'explored'>;

/** Returns a test's spec as plain data, without the seed. */
export function plainCell({ resolved, explored }: Test): Readonly<Record<string, unknown>> {
  const { seed: _, ...spec } = plainSpec(resolved.spec);
  return explored ? { explored, ...spec } : spec;
}

/** Returns a short ID for a test, ignoring its seed. Equal tests get equal IDs in every process and on every machine. */
export function cellId(test: Test): string {
  const cell = plainCell(test);
  // Leave out the newest semantics version, so that the cells of a campaign file keep their IDs across releases.
  // This is safe because runs from a different build are never resumed.
  const hashed = cell.semantics === NEWEST_SEMANTICS ? { ...cell, semantics: undefined } : cell;
  return createHash('sha256').update(JSON.stringify(hashed)).digest('hex').slice(0, 10);
}
