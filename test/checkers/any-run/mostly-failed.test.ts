import { expect, test } from 'vitest';
import { mostlyFailed } from '../../../checkers/any-run/mostly-failed.ts';
import { HistoryBuilder } from '../../../histories/builder.ts';

/** A history with one step per second: `.` succeeds, `x` fails, `m` is a cas that mismatches, `[` kills a node and `]` restarts it. */
function historyOf(steps: string) {
  const builder = new HistoryBuilder();
  for (const [second, step] of [...steps].entries()) {
    const fault = { '[': 'process/kill', ']': 'process/start' }[step];
    const op = {
      process: fault ? ('nemesis' as const) : 0,
      f: fault ?? 'cas',
      value: { node: 'n1' },
      time: second * 1e9,
    };
    const error = { x: 'unavailable', m: 'mismatch' }[step];
    builder.append({ ...op, type: 'invoke' });
    builder.append({ ...op, type: fault ? 'info' : error ? 'fail' : 'ok', error });
  }
  return builder.build();
}

test.each([
  ['..xx', false, false],
  ['..mmmm', false, false],
  ['..xxx', true, true],
  ['..[xxxx]xx.', true, false],
  ['..[xx]xxxxxx', true, true],
])('%s: most operations failed: %s; apart from faults: %s', (steps, inAll, apartFromFaults) => {
  const history = historyOf(steps);
  expect([false, true].map((excuses) => mostlyFailed(history, excuses).length > 0)).toEqual([
    inAll,
    apartFromFaults,
  ]);
});
