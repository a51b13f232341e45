import type { NatsConnection } from '@nats-io/transport-node';
import type { Contents, NodeLocation } from '../../toolkit.ts';
import { ask, connect, JetStreamError } from '../connection.ts';
import { STREAM } from '../stream.ts';
import { NO_MESSAGE_FOUND } from './rejections.ts';
import { configOf, messageOf, type StoredMessage, streamOf } from './responses.ts';
import { type Body, retainedIn } from './streams.ts';
import { REQUEST_TIMEOUT, type Replica, readCluster, replicaIn, type View } from './views.ts';

/** The time that a replica may stay at one sequence number below its leader's, in s. After that it has diverged. */
const MAX_STALL = 20;

/** Dumps the servers of one deployment. */
export class Dumper {
  private dumps = 0;
  /** The time at which each replica was first found behind its leader, by its node, stream and sequence number. */
  private readonly stalls = new Map<string, number>();

  /**
   * Reads the configuration and the counters of each stream and consumer, and the messages that are retained. The API returns only the
   * leader's messages. Everything else in a final dump comes from the node's own replicas.
   */
  async dump(node: NodeLocation, nodes: readonly NodeLocation[], isFinal = false): Promise<Contents> {
    const connection = await connect(node);
    try {
      const { views, streams } = await readCluster(connection, nodes, `dump ${++this.dumps}`);
      const own = views.find((view) => view.node === node.id)!;
      if (isFinal && nodes.length > 1)
        for (const stream of streams) await this.requireCurrent(connection, own, stream);
      const contents: Record<string, unknown> = {};
      for (const replica of isFinal ? own.replicas.filter(({ name }) => name !== STREAM) : streams) {
        contents[`stream ${replica.name}`] = streamOf(replica);
        for (const { name, config } of replica.consumer_detail ?? [])
          contents[`consumer ${name} of ${replica.name}`] = configOf(config);
      }
      for (const { name } of streams)
        for (const { seq, _time, ...message } of await messagesOf(connection, name))
          contents[`message ${seq} of ${name}`] = { ...message, ...(isFinal && { time: _time }) };
      return contents;
    } finally {
      connection.close().catch(() => {});
    }
  }

  /** Throws while a server is catching up with the leader of a stream. */
  private async requireCurrent(
    connection: NatsConnection,
    view: View,
    { name, state }: Replica,
  ): Promise<void> {
    const { cluster } = await ask<{
      readonly cluster: {
        readonly replicas?: readonly { readonly name: string; readonly current: boolean }[];
      };
    }>(connection, `$JS.API.STREAM.INFO.${name}`, {}, { timeout: REQUEST_TIMEOUT });
    if (cluster.replicas?.some((peer) => peer.name === view.node && !peer.current))
      throw new Error(`the leader of ${name} reports that ${view.node} is not current`);
    const sequence = replicaIn(view, name)?.state.last_seq ?? -1;
    if (sequence >= state.last_seq) return;
    const stall = `${view.node} ${name} ${sequence}`;
    if (!this.stalls.has(stall)) this.stalls.set(stall, process.uptime());
    if (process.uptime() - this.stalls.get(stall)! < MAX_STALL)
      throw new Error(`the replica of ${name} on ${view.node} is behind its leader`);
  }
}

async function messagesOf(connection: NatsConnection, stream: string): Promise<Body[]> {
  const filter = retainedIn(stream);
  const messages: Body[] = [];
  for (let seq = 1; filter !== undefined;) {
    try {
      const { message } = await ask<{ readonly message: StoredMessage }>(
        connection,
        `$JS.API.STREAM.MSG.GET.${stream}`,
        { seq, next_by_subj: filter },
        { timeout: REQUEST_TIMEOUT },
      );
      messages.push(messageOf(message));
      seq = Math.max(seq, message.seq) + 1;
    } catch (error) {
      if (error instanceof JetStreamError && error.code === NO_MESSAGE_FOUND) break;
      throw error;
    }
  }
  return messages;
}
