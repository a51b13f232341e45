import { DEFAULT_BUDGET } from '../../../../checkers/checker.ts';
import { runChecker } from '../../../../checkers/compose.ts';
import { identity } from '../../../../checkers/history/identity.ts';
import { totalQueue } from '../../../../checkers/queues/total-queue.ts';
import { historyOf } from '../../../../histories/builder.ts';
import type { Op } from '../../../../histories/op.ts';
import { UnpolledMessages } from '../../../../workloads/shared/unpolled.ts';

/** A log may return nothing although it has messages, so a client that misses some believes only this many empty polls in a row. */
export const MAX_EMPTY_POLLS = 12;

/** The acknowledged messages that no client has received yet. */
export interface Backlog {
  readonly any: boolean;
  /** Set for a queue, whose empty response does not show that it has no more messages: the number that it has delivered. */
  readonly progress?: number;
  observe(event: Op): void;
}

/** Returns the backlog of a workload whose messages may still arrive after its final reads. A queue has one only if it `mayLag`. */
export function backlogOf(workload: string, mayLag: boolean): Backlog | undefined {
  if (workload === 'kafka') return new UnpolledMessages();
  if (workload !== 'queue' || !mayLag) return undefined;
  const events: Op[] = [];
  const pending = new Set<unknown>();
  let received = 0;
  return {
    observe(event) {
      events.push(event);
      if (event.type !== (event.f === 'enqueue' ? 'invoke' : 'ok')) return;
      if (event.f === 'enqueue') pending.add(identity(event.value));
      else for (const element of [event.value].flat()) if (pending.delete(identity(element))) received++;
    },
    get progress() {
      return received;
    },
    get any() {
      const { anomalies } = runChecker(totalQueue(), historyOf(events), { budget: DEFAULT_BUDGET });
      return anomalies.some(({ kind }) => kind === 'lost');
    },
  };
}
