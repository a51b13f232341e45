import type { Call } from '../call.ts';
import type { Query, Statement } from './query.ts';

/** The transaction of one connection. It predicts the state from the statements, since clients may send several without waiting. */
export class Transaction {
  /** If false, any access to a table begins a transaction. */
  autocommits = true;
  private state: 'idle' | 'open' | 'failed' = 'idle';
  private readonly written = new Set<string>();

  /** Corrects the prediction with the state that the server has reported after the last statement. */
  observe(state: 'idle' | 'open' | 'failed'): void {
    this.state = state;
    if (state === 'idle') this.written.clear();
  }

  /** Advances the transaction by a query, and returns its call. Returns undefined if the query only configures the connection. */
  callOf({ text, pattern, statements }: Query, parameters: readonly unknown[] = []): Call | undefined {
    const wasOpen = this.state !== 'idle';
    const committed = new Set<string>();
    let end: 'commit' | 'rollback' | undefined;
    for (const statement of statements) {
      const ended = this.apply(statement, committed);
      end ??= ended;
    }
    if (this.state === 'idle') this.end('commit', committed);
    if (statements.every(({ isSetup }) => isSetup) && committed.size === 0) return undefined;
    const all = (key: 'reads' | 'writes' | 'locks'): string[] => [
      ...new Set(statements.flatMap((statement) => statement[key])),
    ];
    const isOpen = this.state !== 'idle';
    const writes = [...new Set([...all('writes'), ...committed])];
    const transaction = wasOpen ? (end ?? 'inside') : isOpen ? 'begin' : undefined;
    return {
      text,
      ...(parameters.length > 0 && { parameters }),
      pattern,
      reads: all('reads'),
      writes,
      locks: all('locks'),
      effect: committed.size > 0 ? 'write' : isOpen && writes.length > 0 ? 'uncommitted' : 'none',
      ...(transaction && { transaction }),
    };
  }

  /** Returns how the statement ends the transaction, if it does. */
  private apply(
    { control, reads, writes }: Statement,
    committed: Set<string>,
  ): 'commit' | 'rollback' | undefined {
    const begins = control === 'begin' || (!this.autocommits && reads.length + writes.length > 0);
    if (this.state === 'idle' ? begins : control === 'recover') this.state = 'open';
    for (const table of writes) this.written.add(table);
    if (control !== 'commit' && control !== 'rollback') return undefined;
    return this.end(this.state === 'failed' ? 'rollback' : control, committed);
  }

  private end(how: 'commit' | 'rollback', committed: Set<string>): 'commit' | 'rollback' {
    if (how === 'commit') for (const table of this.written) committed.add(table);
    this.observe('idle');
    return how;
  }
}
