import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { formatTime, nameOp } from '../history/describe.ts';
import { malformed } from '../history/malformed.ts';
import { type Operation, operationsOf } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { requireKnownOptions, requireNumbers } from '../known-options.ts';
import { checkBounds } from './bounds.ts';
import { readingsOf } from './readings.ts';
import { type ClockRules, NTP_RULES } from './rules.ts';
import { checkSteps } from './steps.ts';

/**
 * Checks physical clocks against the history's timestamps, which count as true time. All times are in ns.
 * `read` returns `{ time, error, life, steps }`: the clock's time, its error bound or null, the incarnation
 * of its process, and the number of steps in that incarnation. `elapsed` waits for the given time and returns
 * the duration that the node measured.
 *
 * *clock-bound*: two readings cannot both be within their bounds. *clock-jump*: a clock that was not stepped
 * went backwards, too fast or too slowly. *needless-step*: a clock was stepped by less than `step`.
 * *elapsed-time*: a node measured less than it waited, or more than the operation took.
 */
export function clock(rules: ClockRules = NTP_RULES): Checker {
  requireKnownOptions('clock', rules, { ratePpm: 0, driftPpm: 0, step: 0 });
  requireNumbers('clock', rules, 'ratePpm', 'driftPpm', 'step');
  return {
    name: 'clock',
    about:
      'physical clocks stay within their stated bounds, jump only when stepped, and measure durations correctly',
    looksAt: ['read', 'elapsed'],
    check: (history) => checkClock(history, rules),
  };
}

function checkClock(history: History, rules: ClockRules): Verdict {
  const findings = new Findings(history);
  const operations = operationsOf(history);
  const readings = readingsOf(history, operations);
  checkBounds(history, findings, readings);
  checkSteps(history, findings, readings, rules);
  const measured = operations.filter(({ f, outcome }) => f === 'elapsed' && outcome === 'ok');
  for (const op of measured) checkElapsed(history, findings, op, rules);

  const bounded = readings.filter(({ error }) => error !== null);
  const counts = { readings: readings.length, bounded: bounded.length, measured: measured.length };
  const clocks = new Set(bounded.map(({ node }) => node)).size;
  const vacuous = clocks < 2 ? ['fewer than two clocks reported an error bound'] : [];
  return findings.verdict('clock', {
    compared: { count: bounded.length, unit: 'bounded reading' },
    counts,
    vacuous,
  });
}

function checkElapsed(history: History, findings: Findings, op: Operation, { driftPpm }: ClockRules): void {
  const { argument: waited, result: elapsed } = op;
  if (typeof elapsed !== 'number' || typeof waited !== 'number')
    throw malformed(history, op.event, 'a number of nanoseconds');
  const most = (op.endTime - op.startTime) * (1 + driftPpm / 1e6);
  if (elapsed >= waited * (1 - driftPpm / 1e6) && elapsed <= most) return;
  const explain = () => {
    const why =
      elapsed > most
        ? `but the whole operation took only ${formatTime(op.endTime - op.startTime)}`
        : 'which is too short';
    return phrase`In ${nameOp(history, op.event, 'operation')}, the node waited for ${formatTime(waited)} and timed the wait. Its clock measured
      ${formatTime(elapsed)}, ${why}.`;
  };
  findings.add('elapsed-time', [op.event], explain);
}
