// @module-tag slow
import { expect, test } from 'vitest';
import { StoppedRuns } from '../../../src/search/campaign/stopped-runs.ts';
import type { Chunk, RunReport } from '../../../src/search/executor/chunk.ts';

test('a stopped run is listed, and is a failure if it has stalled for longer than runs of its test take', () => {
  const stopped = new StoppedRuns();
  stopped.noteFinished({ line: { testId: 'a', valid: true }, took: 5_000 } as RunReport);
  const add = (seed: number, cpuTime: number, isOverdue = true) =>
    stopped.add(
      { testId: 'a' } as Chunk,
      { state: 'stopped', seed, run: undefined, stall: { cpuTime, error: 'loops' } },
      isOverdue,
    );
  expect([add(1, 4_000), add(2, 6_000, false)]).toEqual([[], []]);
  expect(add(3, 6_000)).toMatchObject([{ line: { seed: 3, valid: 'crashed', kinds: ['loops'] } }]);
  expect(stopped.all.map(({ seed }) => seed)).toEqual([1, 2]);
});
