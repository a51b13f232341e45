import type { NatsConnection } from '@nats-io/transport-node';
import { ConnectedClient } from '../shared/connected-client.ts';
import type { Attempt } from '../shared/server-client.ts';
import {
  CONNECTION_ERRORS,
  type Completion,
  type Invocation,
  type KnownError,
  type ServerClientContext,
} from '../toolkit.ts';
import { ask, connect, JetStreamError, NO_RESPONDERS } from './connection.ts';
import type { Settings } from './parameters.ts';
import { dequeue, QUEUE } from './queue.ts';
import { STREAM } from './stream.ts';

/**
 * Known errors of JetStream (by error code) and its client library. After any other error, the outcome of a write is
 * indeterminate.
 */
export const ERRORS: readonly KnownError[] = [
  // A wrong expected sequence number. This is a conflict, not a mismatch: the leader also compares against messages
  // that it has only proposed, so the error says nothing about the register's value.
  { match: '10071', name: 'conflict', definite: true },
  // Another write to the subject is in flight. The leader rejects the message before it proposes it (`jetstream_batching.go`).
  { match: '10164', name: 'conflict', definite: true },
  // These errors belong to the JetStream API, and the server does not define their meaning for a publish.
  { match: '10008', name: 'unavailable', definite: false },
  { match: '10039', name: 'not-enabled', definite: false },
  { match: '10076', name: 'not-enabled', definite: false },
  // The library's errors have no codes. The patterns are anchored, because an error of JetStream may quote the same words.
  { match: NO_RESPONDERS, name: 'no-responders', definite: true },
  { match: /^timeout$/, name: 'timeout', definite: false },
  { match: /^connection refused$/, name: 'connection-refused', definite: true },
  {
    match: /^(closed connection|connection (closed|disconnected))$/,
    name: 'connection-closed',
    definite: false,
  },
  ...CONNECTION_ERRORS,
];

const NO_MESSAGE_FOUND = '10037';

interface StoredMessage {
  readonly message: { readonly seq: number; readonly data: string };
}

interface StreamInfo {
  readonly state: { readonly last_seq: number; readonly subjects?: Readonly<Record<string, number>> };
}

/**
 * A JetStream client. Registers and the set share one replicated stream, which keeps the last message of each subject,
 * as a key-value bucket does. The queue is a separate stream.
 */
export class NatsClient extends ConnectedClient<NatsConnection> {
  private readonly timeout: number;

  private readonly confirmsReads: boolean;
  private readonly padding: number;

  constructor(context: ServerClientContext, { reads, padding }: Pick<Settings, 'reads' | 'padding'>) {
    super(context, ERRORS);
    this.confirmsReads = reads === 'confirmed';
    this.padding = padding;
    this.timeout = context.timeout / 1e6;
  }

  protected connect(): Promise<NatsConnection> {
    return connect(this.node);
  }

  protected disconnect(connection: NatsConnection): void {
    connection.close().catch(() => {});
  }

  protected override survives(error: unknown): boolean {
    return error instanceof JetStreamError;
  }

  protected async performOn(
    connection: NatsConnection,
    { f, key, value }: Invocation,
    attempt: Attempt,
  ): Promise<Completion> {
    const register = `${STREAM}.register.${key}`;
    switch (f) {
      case 'read':
        if (this.confirmsReads && key !== undefined) return this.confirmedRead(connection, register);
        return {
          type: 'ok',
          value:
            key === undefined
              ? await this.readSet(connection)
              : (await this.read(connection, register)).value,
        };
      case 'write':
        attempt.changes = true;
        await this.publish(connection, register, value);
        return { type: 'ok' };
      case 'cas': {
        const [from, to] = value as readonly [unknown, unknown];
        const current = await this.read(connection, register);
        // The response may come from a deposed leader, so do not report `mismatch`, which would assert that the value differed.
        if (current.value !== from)
          return { type: 'fail', error: 'unconfirmed-mismatch', rejection: 'condition' };
        attempt.changes = true;
        await this.publish(connection, register, to, {
          'Nats-Expected-Last-Subject-Sequence': String(current.sequence),
        });
        return { type: 'ok' };
      }
      case 'add':
        attempt.changes = true;
        await this.publish(connection, `${STREAM}.set.${value}`, value);
        return { type: 'ok' };
      case 'enqueue':
        attempt.changes = true;
        await this.publish(connection, QUEUE, value);
        return { type: 'ok' };
      case 'dequeue':
        return dequeue(connection, this.timeout);
      default:
        throw new Error(`NATS does not serve ${f}`);
    }
  }

  /** Reads a register's value and the sequence number of the message that set it. Returns null and 0 if it was never written. */
  private async read(
    connection: NatsConnection,
    subject: string,
  ): Promise<{ readonly value: unknown; readonly sequence: number }> {
    try {
      const { message } = await this.ask<StoredMessage>(connection, `$JS.API.STREAM.MSG.GET.${STREAM}`, {
        last_by_subj: subject,
      });
      return {
        value: JSON.parse(Buffer.from(message.data, 'base64').toString()),
        sequence: message.seq,
      };
    } catch (error) {
      if (error instanceof JetStreamError && error.code === NO_MESSAGE_FOUND)
        return { value: null, sequence: 0 };
      throw error;
    }
  }

  /** Reads a register, and confirms the read by writing the same value back on condition that the register is unchanged. */
  private async confirmedRead(connection: NatsConnection, subject: string): Promise<Completion> {
    const { value, sequence } = await this.read(connection, subject);
    await this.publish(connection, subject, value, {
      'Nats-Expected-Last-Subject-Sequence': String(sequence),
    });
    return { type: 'ok', value };
  }

  /**
   * Reads the set by listing the stream's subjects, one per element. A confirmed read first publishes a barrier
   * message, to detect a response from a deposed leader.
   */
  private async readSet(connection: NatsConnection): Promise<number[]> {
    const barrier = this.confirmsReads
      ? ((await this.publish(connection, `${STREAM}.barrier`, null)) as { readonly seq: number })
      : undefined;
    const { state } = await this.ask<StreamInfo>(connection, `$JS.API.STREAM.INFO.${STREAM}`, {
      subjects_filter: `${STREAM}.set.*`,
    });
    if (barrier !== undefined && state.last_seq < barrier.seq) throw new Error('a former leader responded');
    return Object.keys(state.subjects ?? {}).map((subject) => Number(subject.split('.').at(-1)));
  }

  private publish(
    connection: NatsConnection,
    subject: string,
    value: unknown,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<unknown> {
    return ask(connection, subject, value, { timeout: this.timeout, headers, padding: this.padding });
  }

  private ask<T>(connection: NatsConnection, subject: string, request: unknown): Promise<T> {
    return ask<T>(connection, subject, request, { timeout: this.timeout });
  }
}
