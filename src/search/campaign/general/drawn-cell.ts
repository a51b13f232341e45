import { UsageError } from '../../../core/errors/usage-error.ts';
import type { Cell, DrawnTest, Guidance, Share } from '../../../core/spec/campaign/campaign.ts';
import { MINUTE, SECOND } from '../../../core/world/nanos.ts';
import { randomOf, type Seed } from '../../../core/world/random.ts';
import { COMPARE } from '../../../core/world/server-api.ts';
import { isWeaklyConsistent, largeSizeOf, type Subject, showsLosses } from './cluster.ts';
import { cardsIn, nemesesOf, pairsOf } from './deck.ts';
import { drawRun, type Source } from './draw-run.ts';
import { BASIC, FAMILIES, type Family, shareOf } from './families.ts';
import type { FaultSetting, NemesisDraw } from './fault-setting.ts';
import { typeOf } from './ingredients.ts';

/** Draws that a system may reject, such as a number of nodes that does not suit its topology, before the error is the user's. */
const TRIES = 8;

/** Selects the families that suit a cell, and gives each seed a focus. */
export function drawnCell(
  source: Source,
): Required<Pick<Cell, 'focuses' | 'focusOf' | 'pairs' | 'cards' | 'draw' | 'failover'>> {
  const { spec } = source.cell;
  // Versions and the user's settings do not change the draw, so that two versions meet the same tests.
  const { version: _, 'reference-version': __, settings: ___, ...variant } = spec.systemParameters;
  const name = `general/${spec.workload}/${JSON.stringify(variant)}`;
  const largest = largestSettingOf(source);
  const isPossible = (family: Family, draw: NemesisDraw | undefined) =>
    nemesesOf(family, draw, largest).length > 0;
  const focuses = FAMILIES.filter((family) =>
    family.focus?.draw
      ? isPossible(family, family.focus.draw)
      : family.focus && family.applies?.(source) !== false,
  );
  // Consecutive seeds follow this cycle. Each cell has another order, so that a few seeds cover many focuses.
  const random = randomOf(name);
  const cycle = random.shuffle(
    focuses.flatMap((family) => Array<Family>(Math.ceil(shareOf(family.focus!, source).weight)).fill(family)),
  );
  const familyOf = (seed: Seed) => cycle[numberOf(seed) % cycle.length]!;

  const draw = (seed: Seed, guidance?: Guidance): DrawnTest => {
    const [family, number] = [familyOf(seed), numberOf(seed)];
    const countIn = (some: readonly Family[]) => some.filter((other) => other === family).length;
    const earlier =
      Math.floor(number / cycle.length) * countIn(cycle) + countIn(cycle.slice(0, number % cycle.length));
    const slot = { seed, family, turn: random.fork(`start/${family.name}`).uint32() + earlier };
    let test: DrawnTest | undefined;
    for (let attempt = 1; attempt <= TRIES; attempt++)
      try {
        test = drawRun(source, { ...slot, stream: `${name}/${attempt}` }, guidance);
        // Options are avoided by drawing again.
        const avoided = guidance?.avoided[test.spec.nodes === 1 ? 'single' : 'cluster'];
        if (!test.parts.ingredients.some((one) => typeOf(one) === 'option' && avoided?.has(one))) break;
      } catch (error) {
        if (!(error instanceof UsageError) || (attempt === TRIES && !test && !guidance)) throw error;
      }
    // The system may reject the settings that are not avoided.
    return test ?? { ...draw(seed), isSuitable: false };
  };
  return {
    focuses: sharesOf(focuses, source),
    focusOf: (seed) => familyOf(seed).name,
    pairs: pairsOf(FAMILIES.filter((family) => isPossible(family, family.joins?.[1] ?? family.focus?.draw))),
    cards: cardsIn(largest, BASIC).map(({ name }) => name),
    draw,
    failover: source.probe,
  };
}

/** A long run on the largest cluster. A draw that yields no fault in it is impossible. */
function largestSettingOf(subject: Subject): FaultSetting {
  return {
    ...subject,
    nodes: largeSizeOf(subject.deployment),
    model: subject.cell.spec.model,
    random: randomOf('largest'),
    timeLimit: MINUTE,
    failover: SECOND,
    failoverOf: () => SECOND,
    slowness: 1,
    idle: 0,
    turn: 0,
    avoided: new Map<string, string>(),
  };
}

function sharesOf(focuses: readonly Family[], subject: Subject): Map<string, Share> {
  const { cell } = subject;
  // A workload's weight reflects how much of the API it covers. Protocol bugs show best in a workload that notices every lost write.
  const isSensitive = (showsLosses(subject) || isWeaklyConsistent(cell)) && cell.spec.workload !== COMPARE;
  const suitability = (isSensitive ? 1 : 1 / 8) / (cell.workload.weight ?? 1);
  return new Map(
    focuses.map((family): [string, Share] => {
      const { group, weight: usual } = shareOf(family.focus!, subject);
      const weight = usual * (group === 'replication' ? suitability : 1);
      // Native runs have no snapshots, so they gain little if the servers start slowly.
      return [family.name, { weight, group: group === 'native' && cell.system.slowStart ? 'other' : group }];
    }),
  );
}

/** Maps a seed to a whole number. Consecutive numeric seeds get consecutive numbers. */
function numberOf(seed: Seed): number {
  const number = Number(seed);
  return Number.isSafeInteger(number) ? Math.abs(number) % 2 ** 32 : randomOf(seed).uint32();
}
