// @module-tag slow
import {
  appendFileSync,
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { RunSummary } from '../../../src/findings/run-summary.ts';
import { CampaignRun } from '../../../src/search/campaign/run-campaign.ts';
import { readRun, storedRun } from '../../../src/search/campaign/stored-names.ts';
import type { Chunk } from '../../../src/search/executor/chunk.ts';
import { Store } from '../../../src/store/store.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { campaignOf, fakeExecutor } from './fake-executor.ts';

const temporary = temporaryFolder();
let stores = 0;

const TWO =
  'systems: [abd, { system: abd, bugs: [no-write-back] }]\nworkloads: [register]\nnemeses: [none]\n';

function newStore(): Store {
  const store = new Store(temporary(`store-${stores++}`));
  store.prepare();
  return store;
}

function linesOf(store: Store): RunSummary[] {
  const text = readFileSync(join(store.folder, 'campaigns', 'c', 'runs.jsonl'), 'utf8');
  return text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => readRun(JSON.parse(line)));
}

const keys = (lines: readonly RunSummary[]) => lines.map(({ testId, seed }) => `${testId} ${seed}`);
const hasBug = (chunk: { spec: { bugs: readonly string[] } }) => chunk.spec.bugs.length > 0;

test('every seed of every test is run once and leaves a line; failing runs are kept whole', async () => {
  const store = newStore();
  const run = new CampaignRun(campaignOf(`${TWO}seeds: [1..50, 77]`), store, false);
  const executor = fakeExecutor((seed, chunk) =>
    hasBug(chunk) && Number(seed) % 10 === 0 ? 'stale' : undefined,
  );
  expect(await run.perform(executor)).toBe('seeds');
  const lines = linesOf(store);
  expect(new Set(keys(lines)).size).toBe(102);
  expect(lines).toHaveLength(102);
  expect(run.tally.total).toMatchObject({ runs: 102, valid: 97, invalid: 5, operations: 1020, nanos: 204e9 });
  expect(readdirSync(store.runs).sort()).toEqual(
    [10, 20, 30, 40, 50].map((seed) => `abd-no-write-back-${seed}`),
  );
  expect(lines.filter(({ run: kept }) => kept !== undefined)).toHaveLength(5);
});

test('failures are told apart by system, bugs and kind; the fastest of each is named', async () => {
  const run = new CampaignRun(campaignOf(`${TWO}seeds: 1..9`), newStore(), false);
  const first: unknown[] = [];
  const executor = fakeExecutor((seed, chunk) =>
    hasBug(chunk) ? (Number(seed) % 2 === 0 ? 'stale' : 'lost') : seed === 5 ? 'stale' : undefined,
  );
  await run.perform(executor, { onFinding: ({ kinds, system, bugs }) => first.push([kinds, system, bugs]) });
  expect(first).toHaveLength(3);
  const found = run.tally.findings.all.map(({ kinds, bugs, count, fastest }) => [
    kinds[0],
    bugs[0],
    count,
    fastest.seed,
  ]);
  expect(found).toEqual([
    ['lost', 'no-write-back', 5, 9],
    ['stale', 'no-write-back', 4, 8],
    ['stale', undefined, 1, 5],
  ]);
});

test('the time limit stops the runs that are under way', async () => {
  const run = new CampaignRun(campaignOf(`${TWO}seeds: { until: 1ms }`), newStore(), false);
  const quick = fakeExecutor(() => undefined);
  let chunks = 0;
  let stop = () => {};
  const stopped = new Promise<[]>((resolve) => (stop = () => resolve([])));
  const perform = (chunk: Chunk) => (++chunks === 1 ? quick.perform(chunk) : stopped);
  expect(await run.perform({ ...quick, perform, finish: async () => stop() })).toBe('time');
  expect(run.tally.total.runs).toBeGreaterThan(0);
});

test('an interrupted campaign goes on where it stopped; a torn line and repeated lines count for nothing', async () => {
  const store = newStore();
  const text = `${TWO}seeds: 1..40`;
  const run = new CampaignRun(campaignOf(text), store, false);
  const judge = (seed: unknown) => (Number(seed) % 7 === 0 ? 'stale' : undefined);
  let chunks = 0;
  const ending = await run.perform(
    fakeExecutor(judge, async () => {
      if (++chunks === 6) run.interrupt();
    }),
  );
  expect(ending).toBe('interrupted');
  const before = linesOf(store);
  expect(before.length).toBeGreaterThan(5);
  expect(before.length).toBeLessThan(80);
  const file = join(store.folder, 'campaigns', 'c', 'runs.jsonl');
  appendFileSync(file, `${JSON.stringify(storedRun(before[0]!))}\n{"cell":"torn`);

  const again = new CampaignRun(campaignOf(text), store, false);
  expect(again.resumed).toBe(before.length);
  const executor = fakeExecutor(judge);
  await again.perform(executor);
  const repeated = executor.performed.flatMap((chunk) =>
    chunk.seeds.map((seed) => `${chunk.testId} ${seed}`),
  );
  expect(repeated).toHaveLength(80 - before.length);
  expect(repeated.filter((key) => keys(before).includes(key))).toEqual([]);
  expect(again.tally.total).toMatchObject({ runs: 80, invalid: 10 });
  expect(readdirSync(store.runs)).toHaveLength(10);
  expect(new Set(keys(linesOf(store))).size).toBe(80);
});

test('a campaign that ended begins anew; one that was interrupted does so when told to, or on another build', async () => {
  const store = newStore();
  const text = `${TWO}seeds: 1..3`;
  await new CampaignRun(campaignOf(text), store, false).perform(fakeExecutor(() => undefined));
  const interrupted = new CampaignRun(campaignOf(text), store, false);
  expect(interrupted.resumed).toBe(0);
  await interrupted.perform(
    fakeExecutor(
      () => undefined,
      async () => interrupted.interrupt(),
    ),
  );
  const file = join(store.folder, 'campaigns', 'c', 'campaign.json');
  const record = readFileSync(file, 'utf8');
  writeFileSync(file, record.replace(/"build": "[^"]+"/, '"build": "0.0.1+other"'));
  const other = new CampaignRun(campaignOf(text), store, false);
  expect(other).toMatchObject({ resumed: 0, otherBuild: '0.0.1+other' });
  await other.perform(
    fakeExecutor(
      () => undefined,
      async () => other.interrupt(),
    ),
  );
  const fresh = new CampaignRun(campaignOf(text), store, true);
  expect(fresh.resumed).toBe(0);
  await fresh.perform(fakeExecutor(() => undefined));
});

test('more seeds and another test leave what was done as it is', async () => {
  const store = newStore();
  const run = new CampaignRun(campaignOf('systems: [abd]\nseeds: 1..20'), store, false);
  await run.perform(
    fakeExecutor(
      () => undefined,
      async () => run.interrupt(),
    ),
  );
  const done = run.tally.total.runs;
  expect(done).toBeGreaterThan(0);
  const wider = new CampaignRun(campaignOf('systems: [paxos, abd]\nseeds: 1..30'), store, false);
  expect(wider.resumed).toBe(done);
  await wider.perform(fakeExecutor(() => undefined));
  expect(wider.tally.total.runs).toBe(60);
});

test.each([
  ['stop: first-failure', 'failures'],
  ['stop: { distinct: 2 }', 'distinct'],
  ['stop: { runs: 17 }', 'runs'],
  ['stop: { time: 1ms }', 'time'],
])('%s ends seeds without end', async (stop, why) => {
  const run = new CampaignRun(campaignOf(`${TWO}seeds: forever\n${stop}`), newStore(), false);
  expect(run.total).toBe(why === 'runs' ? 17 : Number.POSITIVE_INFINITY);
  const judge = (seed: unknown) => (Number(seed) === 20 ? 'stale' : Number(seed) === 30 ? 'lost' : undefined);
  expect(await run.perform(fakeExecutor(judge))).toBe(why);
  if (why === 'runs') expect(run.tally.total.runs).toBe(17);
});

test('a test that is to fail ends at its first violation, and its seeds are tried in order', async () => {
  const text = `${TWO}seeds: 1..100\nstop: { cellFailures: 1 }\nexpect: bugs-found`;
  const run = new CampaignRun(campaignOf(text), newStore(), false);
  await run.perform(
    fakeExecutor((seed, chunk) => (hasBug(chunk) && Number(seed) >= 23 ? 'stale' : undefined)),
  );
  const [right, wrong] = [...run.tally.tests.values()];
  expect(right).toMatchObject({ runs: 100, valid: 100 });
  expect(wrong).toMatchObject({ runs: 23, invalid: 1 });
});

test('two processes can not run one campaign at once; the lock of a dead one is no lock', async () => {
  const store = newStore();
  const campaign = campaignOf('systems: [abd]\nseeds: 1..3');
  const first = new CampaignRun(campaign, store, false);
  const lock = join(store.folder, 'campaigns', 'c', 'lock');
  expect(() => new CampaignRun(campaign, store, false)).toThrow(/process \d+ is running this campaign/);
  await first.perform(fakeExecutor(() => undefined));
  expect(existsSync(lock)).toBe(false);
  writeFileSync(lock, '999999999');
  await new CampaignRun(campaign, store, false).perform(fakeExecutor(() => undefined));
});

test('what an executor throws ends the campaign, which can go on later', async () => {
  const store = newStore();
  const campaign = campaignOf('systems: [abd]\nseeds: 1..30');
  let chunks = 0;
  const failing = fakeExecutor(
    () => undefined,
    async () => {
      if (++chunks === 4) throw new Error('the network is down');
    },
  );
  await expect(new CampaignRun(campaign, store, false).perform(failing)).rejects.toThrow(
    'the network is down',
  );
  const again = new CampaignRun(campaign, store, false);
  expect(again.resumed).toBeGreaterThan(0);
  await again.perform(fakeExecutor(() => undefined));
  expect(again.tally.total.runs).toBe(30);
});

/** An executor of which three chunks are under way when `happen` does something to the store. */
function executorWith(happen: () => void, chunks = 4) {
  let turns = 0;
  return fakeExecutor(
    () => undefined,
    async () => {
      if (++turns === chunks) happen();
    },
  );
}

test('a disk that is full stops the campaign; runs under way count for nothing, and it goes on from there', async () => {
  const campaign = campaignOf('systems: [abd]\nseeds: 1..90');
  const [store, whole] = [newStore(), newStore()];
  const index = join(store.folder, 'campaigns', 'c', 'runs.jsonl');
  const fill = () => {
    renameSync(index, `${index}.aside`);
    symlinkSync('/dev/full', index);
  };
  const stopped = new CampaignRun(campaign, store, false);
  expect(await stopped.perform(executorWith(fill))).toBe('store');
  expect(stopped.storeError?.problem).toMatch(/^can't store runs in .*: the disk is full \(ENOSPC\)/);
  renameSync(`${index}.aside`, index);
  const done = linesOf(store).length;
  expect(done).toBeGreaterThan(0);
  const again = new CampaignRun(campaign, store, false);
  expect(again.resumed).toBe(done);
  await again.perform(fakeExecutor(() => undefined));
  await new CampaignRun(campaign, whole, false).perform(fakeExecutor(() => undefined));
  const runs = (one: Store) => linesOf(one).map(({ seed, valid, run }) => [seed, valid, run]);
  expect(runs(store).sort()).toEqual(runs(whole).sort());
});

test('a store that is deleted meanwhile stops the campaign, and is not made again', async () => {
  const store = newStore();
  const run = new CampaignRun(campaignOf('systems: [abd]\nseeds: 1..90'), store, false);
  const remove = () => rmSync(store.folder, { recursive: true });
  await expect(run.perform(executorWith(remove))).rejects.toThrow(
    /was deleted while the campaign was running/,
  );
  expect(existsSync(store.folder)).toBe(false);
});

test('a damaged line of the index costs that run, which is repeated', async () => {
  const store = newStore();
  const campaign = campaignOf('systems: [abd]\nseeds: 1..90');
  const stop = () => {
    throw new Error('the network is down');
  };
  await expect(new CampaignRun(campaign, store, false).perform(executorWith(stop))).rejects.toThrow('down');
  const before = linesOf(store).length;
  const index = join(store.folder, 'campaigns', 'c', 'runs.jsonl');
  writeFileSync(index, readFileSync(index, 'utf8').replace('{"cell"', '\0\0\0'));
  const again = new CampaignRun(campaign, store, false);
  expect(again.resumed).toBe(before - 1);
  await again.perform(fakeExecutor(() => undefined));
  expect(again.tally.total.runs).toBe(90);
});
