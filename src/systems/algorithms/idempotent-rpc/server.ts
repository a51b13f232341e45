import type { Query } from '../shared/log-client.ts';
import { performOnce, type Sessions } from '../shared/sessions.ts';
import { type Answer, emptyStateMachine, isReadOnly, perform } from '../shared/state-machine.ts';

/** The response to an old request whose client has since sent a newer one and no longer waits. */
const SUPERSEDED: Answer = { type: 'fail', error: 'superseded' };

/**
 * The state machine and its deduplication table, which answers a retry with the original response. Both are rebuilt
 * from the same log records, so each request takes effect once, even across a crash.
 */
export class Server {
  private readonly bugs: ReadonlySet<string>;
  private readonly machine = emptyStateMachine();
  private readonly sessions: Sessions<Answer> = new Map();
  /** Every request that was performed, in order. */
  readonly records: Query[] = [];

  constructor(bugs: ReadonlySet<string>) {
    this.bugs = bugs;
  }

  /** Replays a request that was performed before a crash. */
  restore(query: Query): void {
    // The bug: the state is restored, but the deduplication table is not.
    if (this.bugs.has('dedupe-lost-at-crash')) this.apply(query);
    else this.performOnce(query, () => this.apply(query));
  }

  /** Serves a request. Calls `record` before it performs an update for the first time. */
  serve(query: Query, record: (query: Query) => void): Answer {
    // Reads are safe to repeat.
    if (isReadOnly(query.operation)) return perform(this.machine, query.operation);
    const execute = () => {
      record(query);
      return this.apply(query);
    };
    // The bug: every copy that arrives is performed.
    if (this.bugs.has('no-dedupe')) return execute();
    return this.performOnce(query, execute) ?? SUPERSEDED;
  }

  private performOnce({ client, sequence, operation }: Query, execute: () => Answer): Answer | null {
    // The bug: a new request that equals an earlier one is mistaken for a retry.
    if (this.bugs.has('dedupe-by-value'))
      return performOnce(this.sessions, `${client} ${JSON.stringify(operation)}`, 0, execute);
    return performOnce(this.sessions, client, sequence, execute);
  }

  private apply(query: Query): Answer {
    this.records.push(query);
    return perform(this.machine, query.operation);
  }
}
