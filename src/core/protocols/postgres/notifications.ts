import type { Call, CallResult, Delivery } from '../call.ts';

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
