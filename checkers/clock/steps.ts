import type { History } from '../../histories/history.ts';
import type { Findings } from '../findings.ts';
import { formatTime, nameOp } from '../history/describe.ts';
import { groupBy } from '../history/operations.ts';
import { type Phrase, phrase } from '../history/phrase.ts';
import type { Reading } from './readings.ts';
import type { ClockRules } from './rules.ts';

/**
 * Checks consecutive readings of each clock within one incarnation of its process. Between steps, the clock
 * must advance at about the rate of true time. A step must be too large to slew. A reading happens at an
 * unknown instant during its operation, so a jump is known only as a range, and counts as a violation only if
 * the whole range is.
 */
export function checkSteps(
  history: History,
  findings: Findings,
  readings: readonly Reading[],
  rules: ClockRules,
): void {
  for (const own of groupBy(readings, ({ node, life }) => JSON.stringify([node, life])).values()) {
    let before: Reading | null = null;
    const byEnd = own.slice().sort((a, b) => a.op.end - b.op.end);
    let ended = 0;
    for (const reading of own) {
      for (; byEnd[ended]!.op.end < reading.op.begin; ended++) before = byEnd[ended]!;
      if (before !== null) checkPair(history, findings, before, reading, rules);
    }
  }
}

function checkPair(
  history: History,
  findings: Findings,
  a: Reading,
  b: Reading,
  { ratePpm, step }: ClockRules,
): void {
  const advance = b.time - a.time;
  const least = advance - (b.op.endTime - a.op.startTime) * (1 + ratePpm / 1e6);
  const most = advance - (b.op.startTime - a.op.endTime) * (1 - ratePpm / 1e6);
  const events = [a.op.event, b.op.event];
  if (b.steps === a.steps) {
    if (least <= 0 && most >= 0) return;
    const explain = () =>
      phrase`${a.node}'s clock ${advance < 0 ? 'went back' : 'jumped'} without reporting a step. ${both(history, a, b)}`;
    findings.add('clock-jump', events, explain);
  } else if (b.steps === a.steps + 1 && Math.max(Math.abs(least), Math.abs(most)) < step) {
    const explain = () =>
      phrase`${a.node}'s clock reported a step between two readings. ${both(history, a, b)} So the step was at most
        ${formatTime(Math.round(Math.max(Math.abs(least), Math.abs(most))))}, but offsets below ${formatTime(step)} must be slewed.`;
    findings.add('needless-step', events, explain);
  }
}

/** States two readings, and compares their difference with the time that passed. */
function both(history: History, a: Reading, b: Reading): Phrase {
  const [least, most] = [b.op.startTime - a.op.endTime, b.op.endTime - a.op.startTime].map(formatTime);
  return phrase`${nameOp(history, a.op.event)} returned ${formatTime(a.time)}, and then ${nameOp(history, b.op.event)} returned
    ${formatTime(b.time)}. The clock ${b.time < a.time ? 'went back' : 'advanced'} by ${formatTime(Math.abs(b.time - a.time))}, while between ${least} and ${most} really passed.`;
}
