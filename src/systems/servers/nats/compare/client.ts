import type { Msg, NatsConnection } from '@nats-io/transport-node';
import { ConnectedClient } from '../../shared/connected-client.ts';
import type { Attempt } from '../../shared/server-client.ts';
import type { Completion, Invocation, ServerClientContext } from '../../toolkit.ts';
import { ERRORS } from '../client.ts';
import { ask, connect, JetStreamError, NO_RESPONDERS, responseIn, send } from '../connection.ts';
import { isMissing, isRejection, rejectionOf } from './rejections.ts';
import { ACKNOWLEDGEMENTS, destinationOf, type NatsRequest } from './requests.ts';
import {
  type ConsumerInfo,
  configOf,
  messageOf,
  type StoredMessage,
  type StreamInfo,
  streamOf,
} from './responses.ts';
import { type Body, isDraining } from './streams.ts';

const READS = /(INFO|NAMES|LIST|GET)$/;

/** The commands whose responses depend on the cluster. */
const OF_CLUSTER = /^(INFO|.*\.LIST|.*\.STEPDOWN)$/;

/** The commands whose responses depend on the messages that a stream still has. */
const OF_MESSAGES = /^STREAM\.(PURGE|MSG\.)/;

/** The time after which a client ends a fetch itself, in ms. A server does not always report that the request has expired. */
const FETCH_TIMEOUT = 100;

/** Sends generated requests. The progress of consumers is not compared, because a server replicates and stores it after it has responded. */
export class RequestClient extends ConnectedClient<NatsConnection> {
  private readonly timeout: number;

  constructor(context: ServerClientContext) {
    super(context, ERRORS);
    this.timeout = context.timeout / 1e6;
  }

  protected connect(): Promise<NatsConnection> {
    return connect(this.node);
  }

  protected disconnect(connection: NatsConnection): void {
    connection.close().catch(() => {});
  }

  protected async performOn(
    connection: NatsConnection,
    { value }: Invocation,
    attempt: Attempt,
  ): Promise<Completion> {
    const request = value as NatsRequest;
    const { command, stream = '' } = request;
    // Any replica may serve a direct get, even a stale one.
    const isVolatile =
      OF_CLUSTER.test(command) ||
      command === 'DIRECT.GET' ||
      command in ACKNOWLEDGEMENTS ||
      (isDraining(stream) && OF_MESSAGES.test(command));
    try {
      const response = await this.send(connection, request, attempt);
      return { type: 'ok', value: isVolatile ? { _volatile: response } : response };
    } catch (error) {
      if (!isRejection(error)) throw error;
      const isCompared = !isVolatile || (isMissing(error) && !OF_CLUSTER.test(command));
      return { type: 'ok', value: isCompared ? rejectionOf(request, error) : { _error: error.message } };
    }
  }

  private async send(connection: NatsConnection, request: NatsRequest, attempt: Attempt): Promise<Body> {
    const { command, data, body } = request;
    // These requests don't change any part of the contents that is compared.
    if (command in ACKNOWLEDGEMENTS) return this.fetch(connection, request);
    if (command === 'DIRECT.GET') return this.getDirectly(connection, request);
    attempt.changes = !READS.test(command);
    if (data !== undefined) return this.publish(connection, request, attempt);
    const replicas = /^STREAM\.(CREATE|UPDATE)$/.test(command) && { num_replicas: this.context.nodes.length };
    const response = responseIn<Body>(
      await this.request(connection, request, body && JSON.stringify({ ...body, ...replicas })),
    );
    if (response.state !== undefined) return streamOf(response as unknown as StreamInfo);
    if (response.config !== undefined) return { config: configOf(response.config as Body) };
    if (response.message !== undefined) return messageOf(response.message as StoredMessage);
    const { streams, consumers, total, purged } = response;
    return command.endsWith('NAMES')
      ? { names: ((streams ?? consumers ?? []) as string[]).toSorted() }
      : { total, purged };
  }

  private async publish(connection: NatsConnection, request: NatsRequest, attempt: Attempt): Promise<Body> {
    try {
      const { stream, seq, duplicate } = responseIn<Body>(
        await this.request(connection, request, request.data),
      );
      return { stream, subject: request.subject, seq, duplicate };
    } catch (error) {
      if (!NO_RESPONDERS.test((error as Error).message)) throw error;
      attempt.changes = false;
      // This is a rejection only if the stream does not exist. Otherwise the stream has no leader.
      await this.info(connection, `STREAM.INFO.${request.stream}`);
      throw error;
    }
  }

  private async getDirectly(connection: NatsConnection, request: NatsRequest): Promise<Body> {
    // Nothing responds for a stream that does not allow direct gets.
    const { config } = await this.info<StreamInfo>(connection, `STREAM.INFO.${request.stream}`);
    if (config.allow_direct !== true) throw rejection('direct gets are not permitted');
    const { headers } = await this.request(connection, request, JSON.stringify(request.body));
    if (headers?.code) throw rejection(headers.description);
    return { seq: Number(headers?.get('Nats-Sequence')) };
  }

  /** Fetches a batch, and acknowledges each message as the command says. It is a rejection if there was no message. */
  private async fetch(connection: NatsConnection, request: NatsRequest): Promise<Body> {
    const { command, stream, consumer, body } = request;
    // Nothing responds for a consumer that does not exist.
    const { config } = await this.info<ConsumerInfo>(connection, `CONSUMER.INFO.${stream}.${consumer}`);
    const inbox = (await import('@nats-io/transport-node')).createInbox();
    const subscription = connection.subscribe(inbox, { max: Number(body!.batch) });
    connection.publish(destinationOf(request), JSON.stringify(body), { reply: inbox });
    const timer = setTimeout(() => subscription.unsubscribe(), FETCH_TIMEOUT);
    const replySubjects: string[] = [];
    for await (const { headers, reply } of subscription) {
      if (headers?.code) break;
      replySubjects.push(reply!);
    }
    clearTimeout(timer);
    if (replySubjects.length === 0) throw rejection('no messages');
    const acknowledgement = ACKNOWLEDGEMENTS[command];
    if (acknowledgement !== undefined && config.ack_policy !== 'none')
      for (const subject of replySubjects)
        await connection.request(subject, acknowledgement, { timeout: this.timeout });
    return { messages: replySubjects.length };
  }

  private request(connection: NatsConnection, request: NatsRequest, payload = ''): Promise<Msg> {
    const headers = Object.keys(request.headers ?? {}).length > 0 ? request.headers : undefined;
    return send(connection, destinationOf(request), payload, { timeout: this.timeout, headers });
  }

  private info<T>(connection: NatsConnection, endpoint: string): Promise<T> {
    return ask<T>(connection, `$JS.API.${endpoint}`, {}, { timeout: this.timeout });
  }
}

/** A rejection that the server has expressed as a status instead of an error: a bad request. */
function rejection(description: string): JetStreamError {
  return new JetStreamError({ err_code: 10003, description });
}
