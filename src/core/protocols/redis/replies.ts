import type { CallResult } from '../call.ts';
import type { Command } from './commands.ts';
import { ErrorReply, Push, type Reply } from './resp.ts';
import { decoded, displayed } from './text.ts';

/** A command that awaits its reply. */
interface Pending {
  readonly command: Command;
  readonly onReply: ((reply: Reply) => void) | undefined;
  /** The confirmations that are still to come, of a command that changes subscriptions. */
  confirmations?: number;
}

const SUBSCRIPTION = /^([ps]?)(un)?subscribe$/;
const MESSAGE = /^[ps]?message$/;

/** Matches the replies of a connection with its commands, and skips the messages that no command has requested. */
export class ReplyQueue {
  private pending: Pending[] = [];
  private next = 0;
  /** The subscriptions by the prefix of their command: channels, patterns and shard channels. */
  private readonly subscriptions = new Map(['', 'p', 's'].map((prefix) => [prefix, new Set<unknown>()]));
  private usesPushes = false;

  expect(command: Command, onReply?: (reply: Reply) => void): void {
    this.pending.push({ command, onReply });
  }

  receive(reply: Reply): void {
    const head = this.pending[this.next];
    const elements = reply instanceof Push ? reply.elements : Array.isArray(reply) ? reply : [];
    const kind = typeof elements[0] === 'string' ? elements[0] : '';
    const isExpected = kind === head?.command.name.toLowerCase();
    this.usesPushes ||= reply instanceof Push;
    // In RESP2, an array is a message only while the connection has subscriptions.
    const mayBePush = reply instanceof Push || (!this.usesPushes && this.isSubscribed());
    if (SUBSCRIPTION.test(kind) && (isExpected || mayBePush)) {
      if (!this.confirm(kind, elements[1], isExpected ? head : undefined)) return;
    } else if (reply instanceof Push || (mayBePush && MESSAGE.test(kind))) return;
    if (head === undefined) return;
    if (head.command.name === 'RESET') for (const names of this.subscriptions.values()) names.clear();
    if (head.command.name === 'RESET' || head.command.name === 'HELLO') this.usesPushes = false;
    if (++this.next === this.pending.length || this.next > 1_000 + this.pending.length / 2)
      [this.pending, this.next] = [this.pending.slice(this.next), 0];
    head.onReply?.(head.confirmations === undefined ? reply : 'OK');
  }

  private isSubscribed(): boolean {
    return [...this.subscriptions.values()].some((names) => names.size > 0);
  }

  /** Records a change of the subscriptions. Returns whether it is the last one that `cause` has requested. */
  private confirm(kind: string, name: unknown, cause: Pending | undefined): boolean {
    const [, prefix, isRemoval] = SUBSCRIPTION.exec(kind)!;
    const names = this.subscriptions.get(prefix!)!;
    if (cause !== undefined)
      cause.confirmations = (cause.confirmations ?? (cause.command.args.length || names.size)) - 1;
    if (isRemoval) names.delete(name);
    else names.add(name);
    return cause !== undefined && cause.confirmations! <= 0;
  }
}

/** Summarizes the reply to a command. An integer is text, since it is as often a value as a count. */
export function resultOf(reply: Reply): CallResult {
  if (reply instanceof ErrorReply)
    return { error: decoded(reply.message.slice(0, 300)).replace(/\s+/g, ' ') };
  if (Array.isArray(reply)) return { rows: reply.length };
  return reply === null || reply instanceof Push
    ? { rows: 0, text: 'nil' }
    : { text: displayed(String(reply)) };
}

/** Summarizes the reply to `EXEC`. A command that fails does not undo the others. */
export function transactionResultOf(reply: Reply): CallResult {
  if (reply === null) return { error: 'aborted, because a watched key has changed' };
  if (!Array.isArray(reply)) return resultOf(reply);
  const texts = reply
    .slice(0, 20)
    .map(resultOf)
    .map(({ error, text, rows }) => error ?? text ?? `${rows} elements`);
  return { text: [...texts, ...(reply.length > texts.length ? ['…'] : [])].join('; ') };
}
