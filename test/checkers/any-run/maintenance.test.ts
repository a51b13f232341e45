import { expect, test } from 'vitest';
import { maintenanceGoals } from '../../../checkers/any-run/maintenance.ts';
import { historyOf } from '../../../histories/builder.ts';

/** The blind spots of a run with these events, such as `n1 disk/eio` and `n1 maintenance/done compact`. */
function blindSpots(lines: readonly string[], retries = false) {
  const events = lines.flatMap((line): object[] => {
    const [node, f, operation] = line.split(' ');
    const event = { time: 0, process: 'nemesis', type: 'info', f };
    if (/done|failed/.test(line)) return [{ ...event, node, value: { operation } }];
    return [
      { ...event, type: 'invoke', value: { node, ...(operation && { operation }) } },
      { ...event, value: 'was dead' },
    ];
  });
  const goals = maintenanceGoals(historyOf(events as never), retries);
  return goals.filter(({ isReached }) => !isReached).map(({ text }) => text);
}

const [DONE, FAILED] = ['n1 maintenance/done compact', 'n1 maintenance/failed compact'];

test('an operation that always fails, or never finds a running node, is a blind spot', () => {
  expect(blindSpots([DONE, FAILED, 'n2 maintenance/failed backup', 'n2 maintenance/run vacuum'])).toEqual([
    expect.stringContaining('"backup" never succeeded'),
    expect.stringContaining('"vacuum" never succeeded'),
  ]);
});

test('a restart that never completes is not called an operation of the server', () => {
  expect(blindSpots(['n1 maintenance/failed restart'])).toEqual([
    expect.stringContaining('no graceful restart completed'),
  ]);
});

test('retries count only if an operation fails on a failing disk, and then succeeds on the same node', () => {
  const untested = [expect.stringContaining('no retry was tested')];
  expect(blindSpots([], true)).toEqual(untested);
  expect(blindSpots(['n1 disk/eio', 'n1 disk/heal', FAILED, DONE], true)).toEqual(untested);
  expect(blindSpots(['n1 disk/eio', FAILED, 'n2 maintenance/done compact'], true)).toEqual(untested);
  expect(blindSpots(['n1 disk/eio', FAILED, 'n1 disk/heal', DONE], true)).toEqual([]);
});
