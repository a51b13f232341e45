import type { NatsConnection } from '@nats-io/transport-node';
import { type Completion, SECOND } from '../toolkit.ts';
import { ask, JetStreamError } from './connection.ts';

/** The name of the work queue stream and of its only subject. A message is removed once a consumer acknowledges it. */
export const QUEUE = 'momus-queue';

/** The consumer that all clients share. */
const CONSUMER = 'momus';

/** A delivered message is redelivered if it is not acknowledged within this time. */
const ACK_WAIT = 2 * SECOND;

/** The response status when no message is available for delivery. */
const NO_MESSAGES = 404;

const CONSUMER_EXISTS = '10148';

export function queueSettings(replicas: number) {
  return {
    name: QUEUE,
    subjects: [QUEUE],
    retention: 'workqueue',
    storage: 'file',
    discard: 'new',
    num_replicas: replicas,
  };
}

/** Creates the consumer. The stream must already exist. */
export async function createConsumer(connection: NatsConnection, timeout: number): Promise<void> {
  const config = {
    durable_name: CONSUMER,
    ack_policy: 'explicit',
    ack_wait: ACK_WAIT,
    deliver_policy: 'all',
  };
  const subject = `$JS.API.CONSUMER.DURABLE.CREATE.${QUEUE}.${CONSUMER}`;
  try {
    await ask(connection, subject, { stream_name: QUEUE, config }, { timeout });
  } catch (error) {
    if (!(error instanceof JetStreamError) || error.code !== CONSUMER_EXISTS) throw error;
  }
}

/**
 * Receives a message and acknowledges it. If the acknowledgement is lost, the message is redelivered. Reports `empty`
 * only if no message is pending or unacknowledged, because another client's unacknowledged message may be redelivered.
 */
export async function dequeue(connection: NatsConnection, timeout: number): Promise<Completion> {
  const request = JSON.stringify({ batch: 1, no_wait: true });
  const nextSubject = `$JS.API.CONSUMER.MSG.NEXT.${QUEUE}.${CONSUMER}`;
  // Use `noMux`: a delivered message keeps its original subject, so the library's shared inbox could not match it to the request.
  const message = await connection.request(nextSubject, request, { timeout, noMux: true });
  if (message.headers === undefined || message.headers.code === 0) {
    const value = message.json<unknown>();
    message.respond('+ACK');
    // Ignore errors: the message was delivered, whether or not the acknowledgement arrives.
    await connection.flush().catch(() => {});
    return { type: 'ok', value };
  }
  if (message.headers.code !== NO_MESSAGES)
    throw new Error(`JetStream: ${message.headers.code} ${message.headers.description}`);
  const infoSubject = `$JS.API.CONSUMER.INFO.${QUEUE}.${CONSUMER}`;
  const consumer = await ask<ConsumerInfo>(connection, infoSubject, {}, { timeout });
  const empty = consumer.num_pending === 0 && consumer.num_ack_pending === 0;
  return { type: 'fail', error: empty ? 'empty' : 'none-ready' };
}

interface ConsumerInfo {
  /** The number of messages that have not been delivered yet. */
  readonly num_pending: number;
  /** The number of messages that have been delivered but not acknowledged. */
  readonly num_ack_pending: number;
}
