// Bugs cluster: a scenario that has found a bug of a system is the most likely to find its next bug.
import type { Finding } from '../../findings/finding.ts';
import type { Learned } from './learned.ts';

/** The number of campaigns in which a discovery favours its scenario. */
const LIFETIME = 10;

/** The most that discoveries multiply a scenario's weight by. */
const MAX_BOOST = 4;

/** The factor for each scenario's weight: one more for each violation that it has recently been the first to show. */
export function boostsIn({ campaigns, discoveries }: Learned): Map<string, number> {
  const boosts = new Map<string, number>();
  for (const { scenario, campaign } of Object.values(discoveries))
    if (campaigns - campaign < LIFETIME)
      boosts.set(scenario, Math.min(MAX_BOOST, 1 + (boosts.get(scenario) ?? 1)));
  return boosts;
}

/** The discoveries to pass on. An accepted finding shows again in many campaigns, but counts only once. */
export function discoveriesWith(findings: readonly Finding[], earlier?: Learned): Learned['discoveries'] {
  const campaign = (earlier?.campaigns ?? 0) + 1;
  const added = findings.flatMap(({ id, valid, status, fastest: { parts } }) =>
    valid === false && status !== 'documented' && parts ? [[id, { scenario: parts.scenario, campaign }]] : [],
  );
  return { ...Object.fromEntries(added), ...earlier?.discoveries };
}
