import { stats } from '../checkers/any-run/stats.ts';
import type { Generator } from '../src/core/generator/generator.ts';
import { timeLimit } from '../src/core/generator/limits.ts';
import { operations, repeat } from '../src/core/generator/operations.ts';
import { delay } from '../src/core/generator/pace.ts';
import { MILLISECOND } from '../src/core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import { checkersFor } from './guarantees/checkers-for.ts';
import { FINAL_READS_TIMEOUT, RETRY_DELAY, retriedUntilOk } from './shared/final-reads.ts';
import type { Workload } from './shared/workload.ts';

const PARAMETERS = {
  enqueues: { type: 'probability', default: 0.5, about: 'share of enqueues among the operations' },
} as const satisfies Parameters;

/**
 * One queue (Jepsen's `queue`). At the end, the queue is emptied.
 *
 * - `enqueue` takes a unique element.
 * - `dequeue` returns the element at the head, or fails with `empty`.
 * - `drain`, if the system supports it, returns an array of all remaining elements.
 */
export const queue: Workload = {
  name: 'queue',
  about: 'enqueues unique elements and dequeues them, and finally drains the queue',
  parameters: PARAMETERS,
  shapes: { enqueues: [0.4, 0.5, 0.6] },
  generator({ parameters }) {
    const { enqueues } = parameters as ParameterValues<typeof PARAMETERS>;
    let enqueued = 0;
    return operations(({ random }) =>
      random.chance(enqueues) ? { f: 'enqueue', value: ++enqueued } : { f: 'dequeue', value: null },
    );
  },
  finale: ({ functions }) =>
    functions.includes('drain') ? retriedUntilOk({ f: 'drain', value: null }) : dequeueAll(),
  checkers: (options) => [...checkersFor('queue', options), stats()],
};

/** Delay between the final dequeues, so that an unavailable system is not polled endlessly at one instant. */
const DEQUEUE_DELAY = 10 * MILLISECOND;

/** After this many errors in a row, the system is probably down for good, and dequeues wait as long as other final reads. */
const MAX_QUICK_ERRORS = 100;

/** Dequeues until the queue is empty. */
function dequeueAll(): Generator {
  const dequeues = delay(DEQUEUE_DELAY, repeat({ f: 'dequeue', value: null }));
  let begun = false;
  let empty = false;
  let errors = 0;
  let notBefore = 0;
  return timeLimit(FINAL_READS_TIMEOUT, {
    next(context) {
      begun = true;
      if (empty) return 'done';
      return context.time < notBefore ? { pending: { until: notBefore } } : dequeues.next(context);
    },
    observe({ type, value, error, process, time }) {
      if (!begun || type === 'invoke') return;
      empty ||= (type === 'ok' && value === null) || (type === 'fail' && error === 'empty');
      if (process !== 'nemesis') errors = type === 'ok' ? 0 : errors + 1;
      notBefore = errors > MAX_QUICK_ERRORS ? time + RETRY_DELAY : 0;
    },
  });
}
