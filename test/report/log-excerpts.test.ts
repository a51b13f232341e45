import { Chalk } from 'chalk';
import { expect, test } from 'vitest';
import { foldLog } from '../../src/core/text/fold-log.ts';
import { formatTimeline } from '../../src/report/cluster-timeline/format-timeline.ts';

const REASON = 'replication slot "n2" does not exist';

test.each([
  `2025-01-01 00:00:07.123 UTC [412] FATAL:  could not start WAL streaming: ERROR:  ${REASON}`,
  `{"level":"error","caller":"${'dir/'.repeat(40)}server.go:12","error":"${REASON}"}`,
  `ERROR ${'context '.repeat(500)}${REASON}`,
])('the excerpt of a log keeps the end of long line %$, within the width', (line) => {
  const entries = [{ time: 0, kind: 'evidence' as const, text: 'stuck' }];
  const style = { paint: new Chalk({ level: 0 }), width: 70 };
  const rows = formatTimeline({ entries, logs: { n1: foldLog(line) } }, style, '    ').split('\n');
  expect(rows.join('').replaceAll(' ', '')).toContain(REASON.replaceAll(' ', ''));
  expect(Math.max(...rows.map((row) => row.length))).toBeLessThanOrEqual(70);
  expect(rows.length).toBeLessThan(12);
});
