import type { Call, CallResult, Delivery } from '../call.ts';

/** Whether SQL defines a function or a rule that may send notifications, as from a trigger. */
export function definesNotification(sql: string): boolean {
  const definition = /\b(create|replace)\s+(function|procedure|rule)\b|\bdo\s+\$/i.exec(sql);
  return definition !== null && /\b(pg_)?notify\b/i.test(sql.slice(definition.index));
}

/** Collects the statements of one connection that send notifications. They are delivered when their transaction commits. */
export class Notifications {
  private readonly pending: Delivery[] = [];

  /** Returns the notifications that this call has delivered. */
  after({ text, parameters, transaction }: Call, { error, rows }: CallResult): Delivery[] {
    const notifies = /(^|; ?)notify /i.test(text) || (/\bpg_notify ?\(/i.test(text) && rows !== 0);
    if (notifies && error === undefined)
      this.pending.push({ content: { statement: text, parameters }, isPublished: true });
    if (transaction === 'begin' || transaction === 'inside') return [];
    const ended = this.pending.splice(0);
    return transaction === 'rollback' || error !== undefined ? [] : ended;
  }
}
