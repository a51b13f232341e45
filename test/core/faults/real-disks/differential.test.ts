// @module-tag slow
// @module-tag randomized
import { describe, expect, test } from 'vitest';
import { EFFORT, seeds } from '../../../effort.ts';
import { canLeave, canReturn, resultsOf } from './compare.ts';
import { actorModel, type MakeModel, nodeModel, suitsActors, tracedModel } from './models.ts';
import {
  type Observation,
  REAL_FILE_SYSTEMS,
  type RealFileSystem,
  readObservations,
} from './observations.ts';
import { UNOBSERVED } from './unobserved.ts';

const crashes = readObservations('crashes');
const full = readObservations('full');

/** One observation in `step` on each commit, and all of them in the nightly tier. */
const sample = (all: readonly Observation[], step: number) =>
  all.filter((_, i) => i % Math.ceil(step / EFFORT) === 0);

/** The observations that a model cannot reproduce. */
async function missed(
  can: typeof canLeave,
  make: MakeModel,
  kind: RealFileSystem,
  observations: readonly Observation[],
) {
  expect(observations.length).toBeGreaterThan(5);
  const misses: string[] = [];
  for (const { sequence, [kind]: observed } of observations)
    if (!(await can(make, kind, sequence, observed))) misses.push(`${sequence}: ${observed}`);
  return misses;
}

describe.each(REAL_FILE_SYSTEMS)('the model of %s', (kind) => {
  test('can leave every recorded state for Node.js programs', async () => {
    expect(await missed(canLeave, nodeModel, kind, crashes)).toEqual([]);
  });

  test.runIf(process.platform === 'linux')('can leave the recorded states for traced programs', async () => {
    expect(await missed(canLeave, tracedModel, kind, sample(crashes, 10))).toEqual([]);
  });

  test('can leave the recorded states for actors', async () => {
    const suited = crashes.filter(({ sequence }) => suitsActors(sequence));
    expect(await missed(canLeave, actorModel, kind, sample(suited, 4))).toEqual([]);
  });

  test('can return every result that a full disk returned, for Node.js programs and actors', async () => {
    const withoutFallocate = full.filter(({ sequence }) => !sequence.includes('allocate'));
    expect(await missed(canReturn, nodeModel, kind, withoutFallocate)).toEqual([]);
    // An actor's append is never short.
    const suited = full.filter((one) => suitsActors(one.sequence) && !one[kind].includes('short'));
    expect(await missed(canReturn, actorModel, kind, suited)).toEqual([]);
  });

  test.runIf(process.platform === 'linux')('can return those results for traced programs', async () => {
    const withFallocate = full.filter(({ sequence }) => sequence.includes('allocate'));
    expect(
      await missed(canReturn, tracedModel, kind, [...sample(withFallocate, 3), ...sample(full, 10)]),
    ).toEqual([]);
  });

  test('returns nothing but the recorded results for writes to existing files on a full disk', async () => {
    const writes = full.filter(({ sequence }) =>
      /^(truncate a 20000; sync; )?fill blocks(; (write|append) [ab] [\d ]+)+$/.test(sequence),
    );
    expect(writes.length).toBeGreaterThan(3);
    for (const { sequence, [kind]: observed } of writes)
      for (const seed of seeds(10))
        expect(await resultsOf(nodeModel(kind, seed), sequence), sequence).toBe(observed);
  });

  test('never loses what an fsync of the file and its directory covered', async () => {
    const sequence = 'put n 100; fsync n; rename n a; fsync .';
    for (const state of ['unchanged', 'n=a100', 'a=', 'a=_100'])
      expect(await canLeave(nodeModel, kind, sequence, state)).toBe(false);
  });
});

test.each(UNOBSERVED)('allowed, but never recorded: $kind', async ({ on, example: [sequence, state] }) => {
  const recorded = crashes.filter((one) => one.sequence === sequence);
  expect(recorded).not.toEqual([]);
  for (const kind of on) {
    expect(recorded.map((one) => one[kind])).not.toContain(state);
    expect(await canLeave(nodeModel, kind, sequence, state)).toBe(true);
  }
});
