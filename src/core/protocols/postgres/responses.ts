import type { Call, CallResult } from '../call.ts';
import type { DecoderListener } from '../protocol.ts';
import { truncated } from '../sql/text.ts';
import type { Transaction } from '../sql/transaction.ts';
import { errorIn, listIn, type Message } from './messages.ts';
import { Notifications } from './notifications.ts';

/** A message of the client whose response is outstanding. A `query` and a `sync` end with ReadyForQuery. */
export type Request =
  | { readonly kind: 'query' | 'execute'; readonly call: Call | undefined }
  | { readonly kind: 'describe'; readonly statement: { types: readonly number[] } | undefined }
  | { readonly kind: 'sync' };

const SKIPPED = 'skipped after an earlier error';

/** Matches the messages of the server with the requests of a connection. */
export class Responses {
  /** Set while the server receives the data of `COPY`, during which it ignores Sync. */
  isCopying = false;
  private readonly listener: DecoderListener;
  private readonly transaction: Transaction;
  private readonly requests = new Map<number, Request>();
  private first = 0;
  /** The result so far of the first request. */
  private result: CallResult = {};
  private rows = 0;
  private readonly notifications = new Notifications();

  constructor(listener: DecoderListener, transaction: Transaction) {
    this.listener = listener;
    this.transaction = transaction;
  }

  expect(request: Request): void {
    if (request.kind !== 'sync' || !this.isCopying)
      this.requests.set(this.first + this.requests.size, request);
  }

  receive({ type, fields }: Message): void {
    const request = this.requests.get(this.first);
    if (type === 'D') this.rows++;
    else if (type === 'C') this.complete(resultOf(fields.string()));
    else if (type === 's') this.complete({ rows: this.rows });
    else if (type === 'I') this.complete({});
    else if (type === 'G') this.beginCopy();
    else if (type === 'Z') this.ready(fields.bytes(1).toString());
    else if (type === 'E') {
      const { code, text, isFatal } = errorIn(fields);
      this.result = { error: truncated(`${code} ${text}`) };
      this.isCopying = false;
      if (isFatal) this.ready('I');
    } else if (type === 't' && request?.kind === 'describe') {
      const types = listIn(fields, () => fields.bigEndian(4));
      if (request.statement !== undefined) request.statement.types = types;
      this.shift();
    }
  }

  private complete(result: CallResult): void {
    // The count of `BEGIN; UPDATE ...; COMMIT` says more than its last tag.
    if (result.rows !== undefined || this.result.rows === undefined) this.result = result;
    this.rows = 0;
    const isExecute = this.requests.get(this.first)?.kind === 'execute';
    // Sync commits an implicit transaction, which may still fail.
    if (!isExecute || this.requests.get(this.first + 1)?.kind === 'sync') return;
    this.report(this.shift()!, this.result);
    this.result = {};
  }

  private beginCopy(): void {
    this.isCopying = true;
    if (this.requests.size === 2 && this.requests.get(this.first + 1)?.kind === 'sync')
      this.requests.delete(this.first + 1);
  }

  private ready(status: string): void {
    let { result } = this;
    for (let request = this.shift(); request !== undefined; request = this.shift()) {
      this.report(request, result);
      if (request.kind === 'query' || request.kind === 'sync') break;
      if (request.kind === 'execute') result = { error: SKIPPED };
    }
    [this.result, this.rows] = [{}, 0];
    if (this.requests.size === 0)
      this.transaction.observe(status === 'T' ? 'open' : status === 'E' ? 'failed' : 'idle');
  }

  private report(request: Request, result: CallResult): void {
    if (!('call' in request) || request.call === undefined) return;
    this.listener.onResult(request.call, result);
    for (const delivery of this.notifications.after(request.call, result)) this.listener.onDelivery(delivery);
  }

  private shift(): Request | undefined {
    const request = this.requests.get(this.first);
    if (request !== undefined) this.requests.delete(this.first++);
    return request;
  }
}

/** Reads a command tag, such as `INSERT 0 1`. */
function resultOf(tag: string): CallResult {
  const count = / (\d{1,15})$/.exec(tag)?.[1];
  return count === undefined ? { text: truncated(tag) } : { rows: Number(count) };
}
