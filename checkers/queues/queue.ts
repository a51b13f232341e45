import type { History } from '../../histories/history.ts';
import type { Key } from '../../histories/op.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { count, describeOp, formatValue } from '../history/describe.ts';
import { operationsByKey } from '../history/operations.ts';
import { joined, phrase } from '../history/phrase.ts';
import { requireNoOptions } from '../known-options.ts';
import { PeriodicChecker } from '../online.ts';
import { QUEUE_FUNCTIONS, type QueueElement, queueElements } from './queue-elements.ts';

/**
 * Checks that every dequeued element was enqueued (Jepsen's `queue` with an unordered queue). Operations:
 * `enqueue` (value: the element), `dequeue` (completion value: the element, null when there was none) and
 * `drain` (completion value: the array of all that was left); the key identifies the queue. Order is not checked;
 * use `linearizable` for that.
 *
 * *unexpected*: an element was never enqueued, or its enqueue failed or began only after the dequeue.
 * *duplicated*: an element was dequeued more often than it can have been enqueued.
 */
export function queue(options?: never): Checker {
  requireNoOptions('queue', options);
  return {
    name: 'queue',
    about: 'every dequeued element was enqueued, and is dequeued no more often than that',
    looksAt: QUEUE_FUNCTIONS,
    check: checkQueue,
    online() {
      return new PeriodicChecker(this, 'key');
    },
  };
}

function checkQueue(history: History): Verdict {
  const findings = new Findings(history);
  const counts = { enqueued: 0, dequeued: 0 };
  let missing = 0;
  for (const [key, ops] of operationsByKey(history, QUEUE_FUNCTIONS)) {
    for (const element of queueElements(history, ops).values()) {
      counts.enqueued += element.enqueues.length;
      counts.dequeued += element.dequeues.length;
      const acknowledged = element.enqueues.filter(({ outcome }) => outcome === 'ok').length;
      missing += Math.max(0, acknowledged - element.dequeues.length);
      reportUnexpected(history, findings, key, element);
      reportDuplicated(history, findings, key, element);
    }
  }
  const vacuous = counts.dequeued === 0 ? ['no element was dequeued'] : [];
  if (counts.dequeued > 0 && missing > 0)
    vacuous.push(
      `${missing} of ${count(counts.enqueued, 'element')} never left the queue, and queue() does not check for lost elements; drain the queue, and use totalQueue()`,
    );
  return findings.verdict('queue', {
    compared: { count: counts.dequeued, unit: 'dequeued element' },
    counts,
    vacuous,
  });
}

/** Reports the first dequeue of an element that can't have been in the queue by then. */
export function reportUnexpected(
  history: History,
  findings: Findings,
  key: Key | undefined,
  { value, enqueues, failed, dequeues }: QueueElement,
): void {
  const first = enqueues[0];
  const early = dequeues.find((dequeue) => first === undefined || first.begin > dequeue.end);
  if (early === undefined) return;
  const enqueue = first ?? failed;
  const explain = () => {
    const observation = phrase`${describeOp(history, early.event)} returned ${formatValue(value)}, `;
    if (enqueue === undefined) return phrase`${observation}which no client enqueued.`;
    const why = first === undefined ? 'definitely failed' : 'began only after that';
    return phrase`${observation}but ${describeOp(history, enqueue.event)} ${why}.`;
  };
  findings.add(
    'unexpected',
    enqueue === undefined ? [early.event] : [enqueue.event, early.event],
    explain,
    key,
  );
}

/** Reports an element that was dequeued more often than enqueued. */
export function reportDuplicated(
  history: History,
  findings: Findings,
  key: Key | undefined,
  { value, enqueues, dequeues }: QueueElement,
): void {
  // An element that was never enqueued is reported as unexpected instead.
  if (enqueues.length === 0 || dequeues.length <= enqueues.length) return;
  const taken = dequeues.slice(0, enqueues.length + 1);
  const explain = () => {
    const times = enqueues.length === 1 ? 'once' : `${enqueues.length} times`;
    const by = joined(
      taken.map((dequeue) => describeOp(history, dequeue.event)),
      '; ',
    );
    return phrase`The element ${formatValue(value)} was enqueued at most ${times}, but was dequeued ${count(dequeues.length, 'time')}: ${by}.`;
  };
  findings.add(
    'duplicated',
    [...enqueues, ...taken].map((op) => op.event),
    explain,
    key,
  );
}
