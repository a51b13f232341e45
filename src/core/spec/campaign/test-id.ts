import { createHash } from 'node:crypto';
import { plainSpec, publicSpec } from '../file/format.ts';
import type { CampaignTest } from './campaign.ts';

type Test = Pick<CampaignTest, 'resolved' | 'explored'>;

/** Returns a test's spec as plain data, without the seed and without secrets. */
export function plainTest(
  { resolved, explored }: Test,
  format = publicSpec,
): Readonly<Record<string, unknown>> {
  const { seed: _, ...spec } = format(resolved.spec);
  return explored ? { explored, ...spec } : spec;
}

/** Returns a short ID for a test, ignoring its seed. Equal tests get equal IDs in every process and on every machine. */
export function testIdOf(test: Test): string {
  // Tests keep their IDs across releases. This is safe because runs from a different build are never resumed.
  const { semantics: _, ...spec } = plainTest(test, plainSpec);
  return createHash('sha256').update(JSON.stringify(spec)).digest('hex').slice(0, 10);
}
