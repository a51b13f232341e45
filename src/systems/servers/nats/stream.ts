import type { NatsConnection } from '@nats-io/transport-node';
import type { Cluster, NodeLocation } from '../toolkit.ts';
import { ask, connect, JetStreamError } from './connection.ts';
import { createConsumer, queueSettings } from './queue.ts';

/** The name of the stream for registers and the set. It is also the first token of all its subjects. */
export const STREAM = 'momus';

/** The request timeout, in ms. */
const REQUEST_TIMEOUT = 2_000;

/**
 * Starts the servers and creates the stream. Creation needs an elected metadata leader, so it is retried until
 * `startsWithin` elapses.
 */
export async function startWithStream(
  cluster: Cluster,
  { queue, startsWithin }: { readonly queue: boolean; readonly startsWithin: number },
): Promise<void> {
  const { nodes } = cluster;
  await Promise.all(nodes.map(({ id }) => cluster.start(id)));
  await Promise.all(nodes.map(({ id }) => cluster.ready(id)));
  const deadline = process.uptime() + startsWithin / 1e9;
  for (;;) {
    try {
      return await create(nodes[0]!, queue, nodes.length);
    } catch (error) {
      // Errors such as "jetstream is not enabled" and "no suitable peers" are transient while the servers discover each other.
      if (process.uptime() > deadline) throw error;
      await cluster.run(nodes[0]!.id, ['sleep', '0.3']);
    }
  }
}

function streamSettings(replicas: number) {
  return {
    name: STREAM,
    subjects: [`${STREAM}.>`],
    retention: 'limits',
    storage: 'file',
    discard: 'new',
    num_replicas: replicas,
    max_msgs_per_subject: 1,
    discard_new_per_subject: false,
  };
}

async function create(node: NodeLocation, queue: boolean, replicas: number): Promise<void> {
  const settings = queue ? queueSettings(replicas) : streamSettings(replicas);
  const connection = await connect(node);
  try {
    await createStream(connection, settings);
    if (queue) await createConsumer(connection, REQUEST_TIMEOUT);
  } finally {
    await connection.close();
  }
}

async function createStream(connection: NatsConnection, settings: { readonly name: string }): Promise<void> {
  try {
    await ask(connection, `$JS.API.STREAM.CREATE.${settings.name}`, settings, { timeout: REQUEST_TIMEOUT });
  } catch (error) {
    // 10058 means that the stream exists: an earlier attempt succeeded, but its response arrived too late.
    if (!(error instanceof JetStreamError) || error.code !== '10058') throw error;
  }
}

/** Whether the server leads the stream. */
export async function leadsStream(node: NodeLocation, stream: string): Promise<boolean> {
  const connection = await connect(node);
  try {
    const { server_name: name } = connection.info as unknown as { readonly server_name: string };
    const { cluster } = await ask<{ readonly cluster?: { readonly leader?: string } }>(
      connection,
      `$JS.API.STREAM.INFO.${stream}`,
      {},
      { timeout: REQUEST_TIMEOUT },
    );
    return cluster?.leader === name;
  } finally {
    await connection.close();
  }
}
