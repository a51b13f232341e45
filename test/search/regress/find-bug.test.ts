import { Chalk } from 'chalk';
import { expect, test } from 'vitest';
import { caseOf } from '../../../src/cli/reports/regression.ts';
import type { PastFailure } from '../../../src/core/spec/past-failure.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import type { TestSpec } from '../../../src/core/spec/test-spec.ts';
import { SECOND } from '../../../src/core/world/nanos.ts';
import { RunBudget } from '../../../src/run/pool/run-budget.ts';
import type { RunPool } from '../../../src/run/pool/run-pool.ts';
import type { RunResult } from '../../../src/run/pool/run-task.ts';
import { registry } from '../../../src/run/registry.ts';
import type { Driver } from '../../../src/search/driver.ts';
import { cautiousRate, runsForConfidence } from '../../../src/search/regress/confidence.ts';
import { equivalentNodes } from '../../../src/search/regress/exchange-nodes.ts';
import { findBug } from '../../../src/search/regress/find-bug.ts';
import { measureBug } from '../../../src/search/regress/measure.ts';
import { showsBug } from '../../../src/search/regress/same-bug.ts';
import { recipeRateOf } from '../../../src/search/regress/variants.ts';

const SCRIPT = {
  operations: [{ at: 2, thread: 0, f: 'write', value: 'n1', node: 'n1' }],
  faults: [{ at: 1, kind: 'network/cut' as const, grudge: { n1: ['n2'] }, mode: 'drop' }],
};
const nemeses = ['partition', 'kill'].map((name) => ({ name, parameters: {} }));
const SAVED = resolveSpec({ system: 'raft', nodes: 3, seed: 1, nemeses, script: SCRIPT }, registry);
const PAST: PastFailure = {
  anomalies: ['stale-read'],
  recipe: { concurrency: 7 },
  rate: { failed: 5, runs: 20 },
  cost: SECOND,
};

/** Builds a run that is `valid`, `limited` in length, `vacuous`, `unknown` or `stopped`, or else has this kind of anomaly. */
function runWith(spec: TestSpec, kind: string, error?: string): RunResult {
  const valid = kind === 'unknown' ? kind : ['valid', 'vacuous', 'limited'].includes(kind);
  const anomalies = valid ? [] : [{ kind, error, ops: [], message: '' }];
  const verdicts = [{ checker: 'c', valid, anomalies, vacuous: kind === 'vacuous' ? ['no read'] : [] }];
  const outcome = { spec, valid, verdicts, counts: { leaderChanges: 1 }, fingerprint: 'f' };
  return {
    state: kind === 'stopped' ? kind : 'judged',
    seed: spec.seed,
    took: 1,
    loadLength: { clients: spec.script || kind === 'limited' ? 1 : spec.timeLimit },
    outcome,
    judged: { injected: {} },
  } as unknown as RunResult;
}

function search(
  resultOf: (spec: TestSpec) => string,
  { past = PAST, threads = 1, runs = undefined as number | undefined } = {},
) {
  const driver = { threads, run: async ({ spec }: { spec: TestSpec }) => [runWith(spec, resultOf(spec))] };
  return findBug(SAVED, past, {
    driver: driver as unknown as Driver,
    store: '',
    runs,
    tolerates: async () => true,
  });
}

async function reported(...args: Parameters<typeof search>) {
  const wording = {
    recordOf: () => expect.unreachable(),
    style: { paint: new Chalk({ level: 0 }), width: 100 },
  };
  return caseOf('a.yaml', await search(...args), { passes: true, bug: PAST }, wording);
}

test('the cautious rate is the exact binomial bound', () => {
  expect(cautiousRate({ failed: 10, runs: 10 })).toBeCloseTo(0.1 ** 0.1, 6);
  expect(cautiousRate({ failed: 1, runs: 10 })).toBeCloseTo(1 - 0.9 ** 0.1, 6);
  expect(cautiousRate({ failed: 5_000, runs: 10_000 })).toBeCloseTo(0.4936, 3);
  expect(runsForConfidence({ failed: 0, runs: 10 })).toBe(Number.POSITIVE_INFINITY);
});

test('a bug that has moved to other nodes is found by exchanging them', async () => {
  const { decisive } = await search(({ script }) =>
    script?.operations?.[0]?.node === 'n3' ? 'stale-read' : 'valid',
  );
  const script = { operations: [{ value: 'n1' }], faults: [{ grudge: { n3: ['n1'] } }] };
  expect(decisive).toMatchObject({ source: 'exchanged', result: { outcome: { spec: { script } } } });
});

test('nodes with fixed roles are not exchanged', () => {
  expect(equivalentNodes(SAVED)).toEqual([]);
  const spec = { ...SAVED.spec, systemParameters: { witness: 'n2' } };
  expect(equivalentNodes({ ...SAVED, spec }, 1)).toEqual(['n1', 'n3']);
});

test('the search ends at the first failure of the recipe, with any number of threads', async () => {
  const resultOf = ({ concurrency, seed }: TestSpec) =>
    concurrency === 7 && /[45]$/.test(String(seed)) ? 'stale-read' : 'valid';
  const found = await search(resultOf);
  expect(found.attempts.at(-1)).toMatchObject({ source: 'recipe', result: { seed: '1-draw4' } });
  expect(await search(resultOf, { threads: 4 })).toEqual(found);
});

test('a pass needs enough runs of the recipe, besides those of the script', async () => {
  const result = await reported(() => 'valid');
  expect(result).toMatchObject({ state: 'passed', runs: 1 + 6 + runsForConfidence(PAST.rate) });
  expect(result.confidence).toBeGreaterThanOrEqual(0.99);
  expect(result.blindSpots).toBeUndefined();
});

test.each(['unknown', 'vacuous', 'lost'])('runs that are %s give no confidence', async (kind) => {
  const { confidence } = await search(({ script }) => (script ? 'valid' : kind));
  expect(confidence).toMatchObject({ level: 0, counted: 0, inconclusive: 54 });
});

test('a pass beyond the budget names the number of runs that suffices', async () => {
  const past = { ...PAST, cost: 5 * SECOND };
  const weak = await reported(() => 'valid', { past });
  expect(weak).toMatchObject({ state: 'passed', runs: 13, blindSpotNames: ['low-confidence'] });
  const runs = Number(/--runs (\d+)/.exec(weak.blindSpots![0]!)![1]);
  expect((await reported(() => 'valid', { past, runs })).blindSpots).toBeUndefined();
});

test('a search that was stopped, or saw only other violations, does not pass', async () => {
  expect(await reported(({ script }) => (script ? 'valid' : 'stopped'))).toMatchObject({ state: 'stopped' });
  expect(await reported(() => 'lost')).toMatchObject({ state: 'unknown' });
});

test('the rate in an old file counts only as far as new faults must have caused it', () => {
  const { script, ...unscripted } = SAVED.spec;
  const old = { anomalies: [], rate: { failed: 70, runs: 100 }, faults: script!.faults };
  expect(recipeRateOf(SAVED.spec, old)).toBeUndefined();
  expect(recipeRateOf(unscripted, old)).toEqual({ failed: 20, runs: 50 });
});

test('a bug is identified by its symptom, and a crash by its error', () => {
  expect(showsBug(runWith(SAVED.spec, 'nonlinearizable'), PAST)).toBe(true);
  const crash = { anomalies: ['crashed'], errors: ['crashed bad index #'] };
  expect(showsBug(runWith(SAVED.spec, 'crashed', 'bad index 7'), crash)).toBe(true);
  expect(showsBug(runWith(SAVED.spec, 'crashed', 'no space'), crash)).toBe(false);
});

test('a recipe is narrowed, and measured on seeds that did not select it', async () => {
  const specs: TestSpec[] = [];
  const runOne = async (spec: TestSpec) => {
    specs.push(spec);
    return runWith(spec, spec.nemeses.length === 1 ? 'stale-read' : 'lost');
  };
  const pool = { threads: 2, runOne, signal: new AbortController().signal } as unknown as RunPool;
  const budget = new RunBudget(1, () => 0);
  const measured = await measureBug(SAVED, PAST, { pool, budget, runs: undefined, onProgress: () => {} });
  expect(measured).toMatchObject({
    recipe: { concurrency: 7, nemeses: [{ name: 'partition' }] },
    rate: { failed: 20, runs: 20 },
  });
  const seeds = specs.map(({ seed }) => seed);
  expect(new Set(seeds).size).toBe(new Set(seeds.slice(0, -20)).size + 20);
});

test('a recipe that serves fewer operations than the bug needs is lengthened', async () => {
  const searchWith = (share: number, threads = 1) => {
    const run = async ({ spec }: { spec: TestSpec }) => {
      const served = (100 * share * spec.timeLimit) / SAVED.spec.timeLimit;
      return [{ ...runWith(spec, served >= 100 ? 'stale-read' : 'valid'), served }];
    };
    const options = {
      driver: { threads, run } as unknown as Driver,
      store: '',
      runs: undefined,
      tolerates: async () => true,
    };
    return findBug(SAVED, { ...PAST, served: 100 }, options);
  };
  const found = await searchWith(0.4);
  expect(found.decisive?.source).toBe('recipe');
  expect(await searchWith(0.4, 4)).toEqual(found);
  expect((await searchWith(0.98)).decisive?.source).toBe('recipe');
  expect((await searchWith(0.1)).confidence).toMatchObject({ level: 0 });
});

test('a bug that needs a long time without faults shows in a long run', async () => {
  const found = await search(({ recovery, settle }) =>
    recovery > SAVED.spec.timeLimit && settle > 20 * SECOND ? 'stale-read' : 'valid',
  );
  expect(found.decisive?.source).toBe('long');
});

test.each(['unknown', 'vacuous', 'crashed'])(
  'long runs that all end as %s give no confidence',
  async (kind) => {
    const result = await reported(({ timeLimit }) => (timeLimit > SAVED.spec.timeLimit ? kind : 'valid'));
    expect(result).toMatchObject({ confidence: 0, blindSpotNames: ['low-confidence'] });
  },
);

test('long runs that are no longer than the others leave a blind spot', async () => {
  expect(await reported(() => 'limited')).toMatchObject({ state: 'passed', blindSpotNames: ['fixed-load'] });
});

test('if the recipe is a script, the long runs use the workload', async () => {
  const past = { ...PAST, recipe: { keepsScript: true } };
  const found = await search(({ script }) => (script ? 'valid' : 'stale-read'), { past });
  expect(found.decisive?.source).toBe('long');
});

test('runs whose restarted nodes never serve do not count for a bug that followed a restart', async () => {
  const found = await search(() => 'valid', { past: { ...PAST, afterRestart: [['n*: response']] } });
  expect(found.confidence).toMatchObject({ level: 0 });
});

test.each(['script', 'recipe'])(
  'a known crash in a run of the %s may be the saved crash, so the pass has a blind spot',
  async (source) => {
    const bug = { ...PAST, anomalies: ['crashed'], errors: ['crashed old words'] };
    const crashes = ({ script, seed }: TestSpec) =>
      source === 'script' ? script : String(seed).endsWith('draw1');
    const found = await search((spec) => (crashes(spec) ? 'crashed' : 'valid'), { past: bug });
    const wording = {
      recordOf: () => expect.unreachable(),
      style: { paint: new Chalk({ level: 0 }), width: 100 },
    };
    expect(caseOf('a.yaml', found, { passes: true, bug }, wording).blindSpots).toEqual([
      expect.stringContaining('under a new name'),
    ]);
  },
);
