import { expect, test } from 'vitest';
import { maintenanceReached } from '../../../checkers/any-run/maintenance.ts';
import { historyOf } from '../../../histories/builder.ts';

/** The blind spots of a run whose operations end so: `n1 compact done`. */
function blindSpots(ends: readonly string[], retries = false) {
  const events = ends.map((end, time) => {
    const [node = '', operation, how] = end.split(' ');
    return {
      time,
      process: 'nemesis',
      type: 'info',
      f: `maintenance/${how}`,
      node,
      value: { operation },
    } as const;
  });
  const reached = maintenanceReached(historyOf(events), retries);
  return Object.keys(reached).filter((sentence) => !reached[sentence]);
}

test('an operation that always fails is a blind spot', () => {
  expect(blindSpots(['n1 compact done', 'n1 compact failed', 'n2 backup failed'])).toEqual([
    expect.stringContaining('"backup" never succeeded'),
  ]);
});

test('retries count only if the same operation fails and then succeeds on the same node', () => {
  const untested = [expect.stringContaining('no retry was tested')];
  expect(blindSpots([], true)).toEqual(untested);
  expect(blindSpots(['n1 compact done', 'n1 compact failed', 'n2 compact done'], true)).toEqual(untested);
  expect(blindSpots(['n1 compact failed', 'n1 compact done'], true)).toEqual([]);
});
