import type { Guidance } from '../../../core/spec/campaign/campaign.ts';
import type { NemesisSpec } from '../../../core/spec/nemesis-text.ts';
import { isCluster } from './cluster.ts';
import { FAMILIES, type Family } from './families.ts';
import type { FaultSetting, NemesisDraw } from './fault-setting.ts';
import { ingredient } from './ingredients.ts';

/** Each run multiplies the probabilities of joining by one of these. An aimed nemesis also needs runs that nothing disturbs. */
const INTENSITIES = [0, 1, 0, 1 / 2, 1];

/** The most families that join a run only because they have not met one of its families yet. */
const MAX_INVITED = 2;

/** Draws the nemeses of a run by family: those of its focus, and those of the families that join it. */
export function drawMix(
  focus: Family,
  setting: FaultSetting,
  guidance?: Guidance,
): Map<Family, NemesisSpec[]> {
  const { random, turn } = setting;
  const mix = new Map<Family, NemesisSpec[]>();
  const add = (family: Family, draw: NemesisDraw | undefined, ownTurn = random.uint32()): void => {
    if (![...mix.keys()].every((other) => mayMeet(family, other))) return;
    const nemeses = nemesesOf(family, draw, { ...setting, turn: ownTurn });
    if (nemeses.length > 0) mix.set(family, nemeses);
  };
  const earlier = guidance?.focused.get(focus.name) ?? 0;
  const isEarly = guidance && earlier < (focus.focus!.unmixedRuns ?? 0);
  add(focus, focus.focus!.draw, isEarly ? earlier : turn);
  const intensity = isEarly ? 0 : INTENSITIES[turn % INTENSITIES.length]!;
  const others = random.shuffle(FAMILIES.filter((family) => family.joins && mayMeet(family, focus)));
  for (const family of others) {
    const [probability, draw] = family.joins!;
    if (random.chance(focus.focus!.favours?.[family.name] ?? intensity * probability)) add(family, draw);
  }
  if (guidance === undefined || intensity === 0) return mix;
  const limit = mix.size + MAX_INVITED;
  const unmet = ({ name }: Family) =>
    [...mix.keys()].filter((other) => !guidance.met.has(pairName(name, other.name))).length;
  for (const family of others.sort((a, b) => unmet(b) - unmet(a)))
    if (mix.size < limit && unmet(family) > 0) add(family, family.joins![1]);
  return mix;
}

/** Returns no nemesis if the family is impossible in this setting. */
export function nemesesOf(
  family: Family,
  draw: NemesisDraw | undefined,
  setting: FaultSetting,
): NemesisSpec[] {
  if ((family.needsCluster && !isCluster(setting.nodes)) || family.applies?.(setting) === false) return [];
  if (setting.avoided.has(ingredient('family', family.name))) return [];
  return draw?.({ ...setting, random: setting.random.fork(family.name) }) ?? [];
}

/** The names of the pairs of these families that may share a run. */
export function pairsOf(families: readonly Family[]): string[] {
  return families.flatMap((a, i) =>
    families.slice(i + 1).flatMap((b) => (mayMeet(a, b) ? pairName(a.name, b.name) : [])),
  );
}

function mayMeet(a: Family, b: Family): boolean {
  return a !== b && (a.joins ?? b.joins) !== undefined && !a.excludes?.(b.name) && !b.excludes?.(a.name);
}

function pairName(...names: [string, string]): string {
  return names.sort().join(' + ');
}
