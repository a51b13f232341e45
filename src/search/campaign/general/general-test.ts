import { UsageError } from '../../../core/errors/usage-error.ts';
import type { CampaignTest, DrawnTest, Guidance, Share } from '../../../core/spec/campaign/campaign.ts';
import { MINUTE, SECOND } from '../../../core/world/nanos.ts';
import { randomOf, type Seed } from '../../../core/world/random.ts';
import { COMPARE } from '../../../core/world/server-api.ts';
import { drawRun, type Source } from './draw-run.ts';
import type { FaultSetting } from './fault-setting.ts';
import { FAULT_TYPES, type Faults } from './fault-types.ts';
import { typeOf } from './ingredients.ts';
import { ALL_FAULTS, nemesesOf, onEachRole, pairsOf } from './planned-faults.ts';
import { FAILOVERS, SCENARIOS, type Scenario, shareOf } from './scenarios.ts';
import { isWeaklyConsistent, type Subject, showsLosses } from './subject.ts';

/** The number of draws that a system may reject before the error is the user's. */
const TRIES = 8;

/** Selects the scenarios and the fault types that suit a test, and gives each seed a scenario. */
export function generalTest(
  subject: Omit<Source, 'scenarioOf' | 'variant'>,
): Required<Pick<CampaignTest, 'scenarios' | 'scenarioOf' | 'pairs' | 'faults' | 'draw' | 'failover'>> {
  const { spec } = subject.test;
  // Versions and the user's settings do not change the draw, so that two versions meet the same tests.
  const { version: _, 'reference-version': __, settings: ___, ...parameters } = spec.systemParameters;
  const variant = JSON.stringify(parameters);
  const largest = largestRunOf(subject);
  const isPossible = (faults: Faults) => nemesesOf(faults, largest).length > 0;
  const scenarios = SCENARIOS.filter((one) =>
    one.draw ? isPossible(one) : one.applies?.(subject) !== false,
  );
  // Consecutive seeds follow this cycle. Each test has another order, so that a few seeds cover many scenarios.
  const cycle = randomOf(`general/${spec.workload}/${variant}`).shuffle(
    scenarios.flatMap((one) => Array<Scenario>(Math.ceil(shareOf(one, subject).weight)).fill(one)),
  );
  const source = { ...subject, variant, scenarioOf: (seed: Seed) => cycle[numberOf(seed) % cycle.length]! };

  const draw = (seed: Seed, guidance?: Guidance): DrawnTest => {
    let drawn: DrawnTest | undefined;
    for (let attempt = 1; attempt <= TRIES; attempt++)
      try {
        drawn = drawRun(source, seed, attempt, guidance);
        // Options are avoided by drawing again.
        const avoided = guidance?.avoided[drawn.spec.nodes === 1 ? 'single' : 'cluster'];
        if (!drawn.parts.ingredients.some((one) => typeOf(one) === 'option' && avoided?.has(one))) break;
      } catch (error) {
        if (!(error instanceof UsageError) || (attempt === TRIES && !drawn && !guidance)) throw error;
      }
    // The system may reject the settings that are not avoided.
    return drawn ?? { ...draw(seed), isSuitable: false };
  };
  return {
    scenarios: new Map(scenarios.map((one) => [one.name, shareInTest(one, subject)])),
    scenarioOf: (seed) => source.scenarioOf(seed).name,
    pairs: pairsOf(ALL_FAULTS.filter(isPossible)),
    faults: onEachRole(FAULT_TYPES, largest).map((fault) => fault.name),
    draw,
    failover: subject.probe,
  };
}

/** A long run on the largest cluster. A draw that yields no fault in it is impossible. */
function largestRunOf(subject: Subject): FaultSetting {
  return {
    ...subject,
    nodes: subject.sizes.at(-1)!,
    model: subject.test.spec.model,
    random: randomOf('largest'),
    timeLimit: MINUTE,
    failover: SECOND,
    slowness: 1,
    idle: 0,
    turn: 0,
    avoided: new Map<string, string>(),
  };
}

function shareInTest(scenario: Scenario, subject: Subject): Share {
  const { test } = subject;
  const { group, weight } = shareOf(scenario, subject);
  // Native runs have no snapshots, so they gain little if the servers start slowly.
  if (group !== 'replication') return { weight, group: test.system.slowStart ? 'other' : group };
  // Protocol bugs show best in a workload that notices every lost write, but requests in flight can break any workload.
  const isSensitive = (showsLosses(subject) || isWeaklyConsistent(test)) && test.spec.workload !== COMPARE;
  const suitability = isSensitive || scenario.name === FAILOVERS ? 1 : 1 / 8;
  // A workload's weight reflects how much of the API it covers, which does not matter here.
  return { group, weight: (weight * suitability) / (test.workload.weight ?? 1) };
}

/** Maps a seed to a whole number. Consecutive numeric seeds get consecutive numbers. */
function numberOf(seed: Seed): number {
  const number = Number(seed);
  return Number.isSafeInteger(number) ? Math.abs(number) % 2 ** 32 : randomOf(seed).uint32();
}
