// The deck has a card for each basic family of faults and each role. A run gets its focus and a hand of cards.
import type { Guidance } from '../../../core/spec/campaign/campaign.ts';
import type { NemesisSpec } from '../../../core/spec/nemesis-text.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { NodeGroup } from '../../../core/world/topology.ts';
import { isPacedFor } from './aim-at-roles.ts';
import { isCluster } from './cluster.ts';
import { BASIC, FAMILIES, type Family, MIXED } from './families.ts';
import type { FaultSetting, NemesisDraw } from './fault-setting.ts';
import { ingredient } from './ingredients.ts';

/** Aimed runs multiply the probabilities of joining by these in turn. An aimed nemesis also needs runs that nothing disturbs. */
const INTENSITIES = [0, 1 / 2, 0, 1 / 4, 1 / 2];

/** The most cards in a hand, the most of them that are new in a survey, and the most for one role. */
const HAND = { cards: 12, newPerRole: 5, perRole: 7 };

/** A role gets one card for every so many of its failover times in the run, so that it still serves requests. */
const FAILOVERS_PER_CARD = 4;

/** The intervals of a mixed run are multiples of this share of its duration, or of `most`. */
const BEAT = { share: 1 / 30, most: 3 * SECOND };

/** One family of faults, aimed at one role if the system has roles. */
export interface Card {
  /** For example `power losses on volume`. */
  readonly name: string;
  readonly family: Family;
  readonly role: string | undefined;
}

/** The nemeses of a run, by the card or the focus that they belong to. */
export type Hand = Map<Card, NemesisSpec[]>;

/** The cards of these families that are possible in this setting, the most dangerous first. */
export function cardsIn(setting: FaultSetting, families: readonly Family[]): Card[] {
  const groups = [...new Map(setting.cell.topology.map((group) => [group.role, group])).values()];
  const ranked = families
    .flatMap((family, rank) =>
      groups.flatMap((group) => {
        const paced = { ...setting, isBroad: true, pacedRoles: group.role ? [group.role] : undefined };
        const [nemesis] = nemesesOf(family, family.joins?.[1], paced);
        if (nemesis === undefined) return [];
        const role = nemesis.parameters.hosts === undefined ? undefined : group.role;
        const card = { name: role ? `${family.name} on ${role}` : family.name, family, role };
        return { card, rank: rank + distanceFromData(group) };
      }),
    )
    .sort((a, b) => a.rank - b.rank);
  return [...new Map(ranked.map(({ card }) => [card.name, card])).values()];
}

/** The card with this name. The name of a focus stands for its family. Another release may have stored a family that no longer exists. */
export function cardNamed(name: string): Card {
  const family = FAMILIES.find((one) => name === one.name || name.startsWith(`${one.name} on `)) ?? { name };
  return { name, family, role: name.slice(`${family.name} on `.length) || undefined };
}

/** How many families a role's cards move back in the deck. */
function distanceFromData({ storesData, mayHaveLeader, isDependency }: NodeGroup): number {
  return isDependency ? 8 : storesData ? 0 : mayHaveLeader ? 1.5 : 3;
}

/** Draws the nemeses of a run: those of its focus, then the cards that the survey still needs, and then random cards. */
export function deal(focus: Family, setting: FaultSetting, guidance?: Guidance): Hand {
  const { random, turn, timeLimit } = setting;
  const hand: Hand = new Map();
  const earlier = guidance?.focused.get(focus.name) ?? 0;
  const isEarly = guidance && earlier < (focus.focus!.unmixedRuns ?? 0);
  const aimed = nemesesOf(focus, focus.focus!.draw, { ...setting, turn: isEarly ? earlier : turn });
  if (aimed.length > 0) hand.set({ name: focus.name, family: focus, role: undefined }, aimed);

  const isMixed = focus.name === MIXED;
  const add = (card: Card, limit: number, isBroad: boolean): void => {
    const held = [...hand.keys()];
    const failover = setting.failoverOf(card.role);
    const rank = held.filter(({ role }) => role === card.role).length;
    const room = Math.min(limit, Math.max(2, Math.floor(timeLimit / failover / FAILOVERS_PER_CARD)));
    if (isMixed && (rank >= room || hand.size >= HAND.cards)) return;
    const fits = ({ name, family }: Card) => name !== card.name && mayMeet(card.family, family);
    if (!held.every(fits) || !mayMeet(card.family, focus)) return;
    const nemeses = nemesesOf(card.family, card.family.joins![1], {
      ...setting,
      random: random.fork(card.name),
      turn: random.uint32(),
      failover,
      isBroad,
      ...(card.role && { pacedRoles: [card.role] }),
      ...(isMixed && { interval: intervalOf(hand.size, rank, failover, timeLimit) }),
    });
    if (nemeses.length > 0) hand.set(card, nemeses);
  };
  const cardsOf = (families: readonly Family[]) =>
    cardsIn(setting, families).filter((card) => card.role === undefined || isPacedFor(card, setting));
  if (isMixed && guidance?.undealt.size)
    for (const card of cardsOf(BASIC)) if (guidance.undealt.has(card.name)) add(card, HAND.newPerRole, true);
  const intensity = isMixed ? 1 : isEarly ? 0 : INTENSITIES[turn % INTENSITIES.length]!;
  for (const family of random.shuffle(FAMILIES.filter(({ joins }) => joins))) {
    if (!random.chance(focus.focus!.favours?.[family.name] ?? intensity * family.joins![0])) continue;
    const own = cardsOf([family]);
    if (own.length === 0) continue;
    // The lower of two draws prefers the roles that are closer to the data.
    add(own[Math.min(random.int(own.length), random.int(own.length))]!, HAND.perRole, false);
  }
  return hand;
}

/** The first cards of a hand strike soonest and most often. Together, the cards of a role strike about once per failover time. */
function intervalOf(rankInHand: number, rankInRole: number, failover: Nanos, timeLimit: Nanos): Nanos {
  const beat = Math.min(BEAT.most, BEAT.share * timeLimit);
  return Math.min(timeLimit / 3, Math.max((1.5 + rankInHand) * beat, (1.5 + rankInRole) * failover));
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

/** The names of the pairs of these families that may share a run, such as `churn + kills`. */
export function pairsOf(families: readonly Family[]): string[] {
  return families.flatMap((a, i) =>
    families
      .slice(i + 1)
      .flatMap((b) => ((a.joins ?? b.joins) && mayMeet(a, b) ? [a.name, b.name].sort().join(' + ') : [])),
  );
}

function mayMeet(a: Family, b: Family): boolean {
  return a === b || !(a.excludes?.(b.name) || b.excludes?.(a.name));
}
