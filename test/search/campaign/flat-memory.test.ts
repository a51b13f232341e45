// @module-tag slow
import { deserialize, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { runSeeds } from '../../../src/run/pool/run-seeds.ts';
import { newSharedCounters } from '../../../src/run/pool/run-task.ts';
import { CampaignRun } from '../../../src/search/campaign/run-campaign.ts';
import type { Executor } from '../../../src/search/executor/chunk.ts';
import { reportsOf } from '../../../src/search/executor/run-report.ts';
import { Store } from '../../../src/store/store.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { campaignOf } from './fake-executor.ts';

const temporary = temporaryFolder();

/** As short as runs get. */
const TINY =
  'systems: [paxos]\nnemeses: [none]\nnodes: 3\nconcurrency: 2\nrate: 10\ntimeLimit: 500ms\nrecovery: 0\nsettle: 0\nseeds: 1..1500';

/** What a run may leave behind: a campaign remembers lines on disk, and only counts in memory (bytes). */
const LEFT_BY_A_RUN = 500;

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

function heap(): number {
  collectGarbage();
  return process.memoryUsage().heapUsed;
}

test('memory does not grow with the runs of a campaign', async () => {
  const store = new Store(temporary('store'));
  store.prepare();
  const run = new CampaignRun(campaignOf(TINY), store, false);
  const measured: { readonly runs: number; readonly heap: number }[] = [];
  // Performs runs as a worker thread does, in this one, so that what they leave shows.
  const executor: Executor = {
    where: 'this thread',
    capacity: () => 1,
    async perform(chunk) {
      const { runs } = run.tally.total;
      if (runs >= 500 * (measured.length + 1)) measured.push({ runs, heap: heap() });
      const task = {
        ...chunk,
        store: '',
        keep: 'brought',
        apart: false,
        signs: newSharedCounters(),
      } as const;
      return reportsOf(
        chunk,
        (await runSeeds(task)).map((result) => deserialize(result)),
      );
    },
    finish: async () => {},
    stop: async () => {},
    close: async () => {},
  };
  expect(await run.perform(executor)).toBe('seeds');
  expect(run.tally.total).toMatchObject({ runs: 1500, valid: 1500 });
  const [before] = measured;
  const grown = heap() - before!.heap;
  expect(grown).toBeLessThan((1500 - before!.runs) * LEFT_BY_A_RUN);
}, 360_000);
