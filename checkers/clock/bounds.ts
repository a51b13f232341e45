import type { History } from '../../histories/history.ts';
import type { Nanos } from '../../histories/op.ts';
import type { Findings } from '../findings.ts';
import { formatTime, nameOp } from '../history/describe.ts';
import { groupBy } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import type { Reading } from './readings.ts';

/** One node's two readings that give the tightest upper (`earliest`) and lower (`latest`) bound on the offset. */
interface Extremes {
  readonly node: string;
  readonly earliest: { readonly reading: Reading; readonly limit: Nanos };
  readonly latest: { readonly reading: Reading; readonly limit: Nanos };
}

/**
 * Checks that the error bounds of all readings are consistent. True time is the history's time plus an
 * unknown constant offset. A reading `time` ± `error`, taken between `begin` and `end`, places that offset
 * between `time - error - end` and `time + error - begin`. Intervals on a line share a point if every pair
 * does, so a violation always shows in two readings.
 */
export function checkBounds(history: History, findings: Findings, readings: readonly Reading[]): void {
  const bounded = readings.filter(({ error }) => error !== null);
  const nodes = [...groupBy(bounded, ({ node }) => node)].map(([node, own]) => extremesOf(node, own));
  nodes.forEach((a, i) => {
    for (const b of nodes.slice(i)) {
      const gap = Math.max(a.latest.limit - b.earliest.limit, b.latest.limit - a.earliest.limit);
      if (gap <= 0) continue;
      const aFast = a.latest.limit - b.earliest.limit === gap;
      report(
        history,
        findings,
        aFast ? [a.latest.reading, b.earliest.reading] : [b.latest.reading, a.earliest.reading],
      );
    }
  });
}

/** Finds the smallest upper bound and the greatest lower bound on the offset. */
function extremesOf(node: string, readings: readonly Reading[]): Extremes {
  const ends = readings.map((reading) => ({
    reading,
    upper: reading.time + reading.error! - reading.op.startTime,
    lower: reading.time - reading.error! - reading.op.endTime,
  }));
  const lowest = ends.reduce((a, b) => (b.upper < a.upper ? b : a));
  const highest = ends.reduce((a, b) => (b.lower > a.lower ? b : a));
  return {
    node,
    earliest: { reading: lowest.reading, limit: lowest.upper },
    latest: { reading: highest.reading, limit: highest.lower },
  };
}

function report(history: History, findings: Findings, [fast, slow]: readonly [Reading, Reading]): void {
  const described = ({ op, time, error }: Reading) =>
    phrase`${nameOp(history, op.event)} returned ${formatTime(time)} ± ${formatTime(error!)}`;
  const [first, second] = fast.op.begin < slow.op.begin ? [fast, slow] : [slow, fast];
  const explain = () => {
    const errors = first.error! + second.error!;
    const least = second.op.startTime - first.op.endTime - errors;
    const most = second.op.endTime - first.op.startTime + errors;
    return phrase`${described(first)}, and ${described(second)}. Given when the reads ran and their error bounds, the second
      reading minus the first must be between ${formatTime(least)} and ${formatTime(most)}. But it is ${formatTime(second.time - first.time)}, so at least one bound is wrong.`;
  };
  findings.add('clock-bound', [fast.op.event, slow.op.event], explain);
}
