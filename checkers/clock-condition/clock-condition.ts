import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { requireKnownOptions } from '../known-options.ts';
import { checkConverse } from './converse.ts';
import { describeEvent, entriesOf, type LoggedEvent, loggedEvents } from './event-logs.ts';
import { checkLogEntries } from './log-entries.ts';
import { isLess } from './stamps.ts';

/** Options of `clockCondition`. */
export interface ClockConditionOptions {
  /** Whether to also check the converse: a smaller timestamp implies happened-before. Default false. */
  readonly strong?: boolean;
}

/**
 * The clock condition (Lamport 1978): if event a happened before b, a has the smaller timestamp. Strong
 * (Mattern 1989): if and only if. The operation `log` returns a node's events so far as `[event, message,
 * timestamp]`, where the event is `local`, `send` or `receive`. A timestamp is a number, or a list of
 * numbers, which is less than another if it differs and no number in it is greater. The operations `local`
 * and `send` may return their timestamp, which must then be in the log (*inconsistent-log*).
 *
 * *clock-condition*: a timestamp does not increase from one event to the next on a node, or from a send to
 * its receive. All other cases follow from these two. *false-causality*: an event has a smaller timestamp
 * than another event that it did not happen before. If a send appears in no log, for example because the
 * sender crashed, its receive and all causally later events are not checked.
 */
export function clockCondition(options: ClockConditionOptions = {}): Checker {
  requireKnownOptions('clockCondition', options, { strong: 0 });
  const strong = options.strong ?? false;
  const name = strong ? 'strong-clock-condition' : 'clock-condition';
  return {
    name,
    about: strong
      ? 'logical clocks: an event has the smaller timestamp if and only if it led to the other'
      : 'logical clocks: an event that led to another has the smaller timestamp',
    looksAt: ['log'],
    covers: ['*'],
    check: (history) => checkClocks(history, name, strong),
  };
}

function checkClocks(history: History, name: string, strong: boolean): Verdict {
  const findings = new Findings(history);
  const logs = loggedEvents(history);
  const counts = { events: 0, receipts: 0 };
  for (const events of logs.values()) {
    for (const event of events) {
      counts.events++;
      if (event.sending !== null) counts.receipts++;
      checkForward(findings, event);
    }
  }
  // The check of the converse assumes that the clock condition holds.
  if (strong && !findings.any) checkConverse(findings, logs);
  checkLogEntries(history, findings, logs);
  const vacuous =
    counts.receipts === 0 ? ['no message was received, so no events on different nodes were compared'] : [];
  return findings.verdict(name, { compared: { count: counts.events, unit: 'event' }, counts, vacuous });
}

function checkForward(findings: Findings, event: LoggedEvent): void {
  for (const cause of [event.previous, event.sending]) {
    if (cause === null || isLess(cause.stamp, event.stamp)) continue;
    const explain = () =>
      `${describeEvent(cause)} happened before ${describeEvent(event)}, but does not have a smaller timestamp.`;
    findings.add('clock-condition', [cause.read, event.read], explain, undefined, () => ({
      entries: entriesOf(cause, event),
    }));
  }
}
