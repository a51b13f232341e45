import type { History } from '../../histories/history.ts';
import type { Key } from '../../histories/op.ts';
import { EMPTY_MARKERS } from '../../histories/shapes/empty-queues.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { describeOp, formatValue, keySuffix } from '../history/describe.ts';
import { type Operation, operationsByKey } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { requireKnownOptions } from '../known-options.ts';
import { reportDuplicated, reportUnexpected } from './queue.ts';
import { QUEUE_FUNCTIONS, type QueueElement, queueElements, taken } from './queue-elements.ts';

/** Options of `totalQueue`. */
export interface TotalQueueOptions {
  /** Whether an element may be delivered more than once. Default true, as in Jepsen: at-least-once delivery. */
  readonly duplicates?: boolean;
}

/**
 * Checks that every enqueued element is eventually dequeued (Jepsen's `total-queue`). Operations as for
 * `queue`. The queue must be seen empty at the end: by a `drain`, a `dequeue` that returned null, or one that
 * failed with the error or value `empty` or `exhausted`, which began after the last enqueue completed.
 *
 * *lost*: an acknowledged element was never dequeued, although the queue ended empty. Each indeterminate
 * dequeue excuses one missing element, and an indeterminate drain excuses all of them. *unexpected*: as for
 * `queue`. *duplicated*: only if `duplicates` is false. The count *recovered* gives the elements that were
 * dequeued although their enqueue was indeterminate.
 */
export function totalQueue(options: TotalQueueOptions = {}): Checker {
  requireKnownOptions('totalQueue', options, { duplicates: 0 });
  const duplicates = options.duplicates ?? true;
  return {
    name: 'total-queue',
    about: 'every acknowledged element of a queue comes out, and nothing else does',
    looksAt: QUEUE_FUNCTIONS,
    check: (history) => checkTotalQueue(history, duplicates),
  };
}

function checkTotalQueue(history: History, duplicates: boolean): Verdict {
  const findings = new Findings(history);
  const counts = { attempted: 0, acknowledged: 0, ok: 0, recovered: 0, duplicates: 0 };
  const vacuous: string[] = [];
  for (const [key, ops] of operationsByKey(history, QUEUE_FUNCTIONS)) {
    const lost: Operation[] = [];
    for (const element of queueElements(history, ops).values()) {
      const { enqueues, dequeues } = element;
      const acknowledged = enqueues.filter((op) => op.outcome === 'ok');
      counts.attempted += enqueues.length;
      counts.acknowledged += acknowledged.length;
      counts.ok += Math.min(dequeues.length, enqueues.length);
      counts.recovered += recoveredOf(element, acknowledged.length);
      lost.push(...acknowledged.slice(dequeues.length));
      reportUnexpected(history, findings, key, element);
      if (!duplicates) reportDuplicated(history, findings, key, element);
      else if (enqueues.length > 0) counts.duplicates += Math.max(0, dequeues.length - enqueues.length);
    }
    const empty = seenEmpty(history, ops);
    if (empty === undefined)
      vacuous.push(
        `the queue${keySuffix(key)} was not drained after the last enqueue, so lost elements could go unnoticed`,
      );
    else reportLost(history, findings, key, ops, lost, empty);
  }
  if (counts.attempted === 0) vacuous.push('no element was enqueued');
  return findings.verdict('total-queue', {
    compared: { count: counts.attempted, unit: 'element' },
    counts,
    vacuous,
  });
}

function recoveredOf({ dequeues, enqueues }: QueueElement, acknowledged: number): number {
  return Math.max(0, Math.min(dequeues.length, enqueues.length) - acknowledged);
}

/** An operation that found or left the queue empty, and began after every enqueue completed. */
function seenEmpty(history: History, ops: readonly Operation[]): Operation | undefined {
  let lastEnqueue = -1;
  for (const op of ops) {
    if (op.f === 'enqueue') lastEnqueue = Math.max(lastEnqueue, op.begin, history.pair[op.begin]!);
  }
  return ops.findLast((op) => op.begin > lastEnqueue && foundEmpty(history, op));
}

function foundEmpty(history: History, op: Operation): boolean {
  if (op.f === 'drain') return op.outcome === 'ok';
  if (op.f !== 'dequeue') return false;
  if (op.outcome === 'ok') return taken(history, op).length === 0;
  return (
    op.outcome === 'fail' && [history.error(op.event), op.result].some((why) => EMPTY_MARKERS.includes(why))
  );
}

function reportLost(
  history: History,
  findings: Findings,
  key: Key | undefined,
  ops: readonly Operation[],
  lost: readonly Operation[],
  empty: Operation,
): void {
  const unknown = ops.filter((op) => op.f !== 'enqueue' && op.outcome === 'info');
  if (unknown.some((op) => op.f === 'drain') || lost.length <= unknown.length) return;
  for (const enqueue of lost) {
    const explain = () => {
      const excuse =
        unknown.length === 0
          ? ''
          : `. In all, ${lost.length} acknowledged elements are missing, and indeterminate dequeues can account for at most ${unknown.length} of them`;
      return phrase`${describeOp(history, enqueue.event)} was acknowledged, but ${formatValue(enqueue.argument)} was never dequeued, and
      the queue was empty after ${describeOp(history, empty.event)}${excuse}.`;
    };
    findings.add('lost', [enqueue.event, empty.event], explain, key);
  }
}
