// JetStream's leaders serve reads without confirming that they still lead, or have applied all acknowledged requests. A dump does both.

import { setTimeout as sleep } from 'node:timers/promises';
import type { NatsConnection } from '@nats-io/transport-node';
import { ask as askHttp } from '../../shared/http.ts';
import type { NodeLocation } from '../../toolkit.ts';
import { ask } from '../connection.ts';
import { MONITOR_PORT } from '../replicas.ts';
import { STREAM } from '../stream.ts';
import { isRejection } from './rejections.ts';
import type { ConsumerInfo, StreamInfo } from './responses.ts';
import { STREAMS } from './streams.ts';

/** The request timeout, in ms. */
export const REQUEST_TIMEOUT = 2_000;

/** How often the servers are polled until they agree, and the pause between polls in ms. */
const MAX_POLLS = 5;
const POLL_DELAY = 50;

/** The consumer of the deployment's own stream whose description serves as a marker in the metadata log. It has no files. */
const MARKER = 'marker';

export interface Replica extends StreamInfo {
  readonly name: string;
  readonly cluster?: { readonly leader?: string };
  readonly consumer_detail?: readonly ConsumerInfo[];
}

/** The local state of one server. */
export interface View {
  readonly node: string;
  readonly metaLeader: string | undefined;
  readonly replicas: readonly Replica[];
}

export interface Cluster {
  /** The views of the running servers. */
  readonly views: readonly View[];
  /** The leader's replica of each stream. */
  readonly streams: readonly Replica[];
}

/** Reads the streams of a single server, or those of a cluster's leaders once they are current. `marker` must be unique. */
export async function readCluster(
  connection: NatsConnection,
  nodes: readonly NodeLocation[],
  marker: string,
): Promise<Cluster> {
  if (nodes.length === 1) {
    const view = await viewOf(nodes[0]!);
    return { views: [view], streams: view.replicas.filter(({ name }) => name !== STREAM) };
  }
  const api = <T>(endpoint: string, body: object) =>
    ask<T>(connection, `$JS.API.${endpoint}`, body, { timeout: REQUEST_TIMEOUT });
  const config = { durable_name: MARKER, description: marker, ack_policy: 'explicit', mem_storage: true };
  await api(`CONSUMER.DURABLE.CREATE.${STREAM}.${MARKER}`, { stream_name: STREAM, config });
  // No message has the number 0, but the leader finds that out only when it applies the deletion from its log.
  const barrier = (stream: string) =>
    api(`STREAM.MSG.DELETE.${stream}`, { seq: 0, no_erase: true }).catch(
      (error) => isRejection(error) || Promise.reject(error),
    );
  for (let polls = 1; ; polls++) {
    const { streams } = await api<{ readonly streams: readonly string[] | null }>('STREAM.NAMES', {});
    const names = STREAMS.filter((name) => streams?.includes(name));
    await Promise.all(names.map(barrier));
    const views = (await Promise.all(nodes.map(viewIfRunning))).flat();
    const leaderOf = (opinion: (view: View) => string | undefined) =>
      agreedLeader(views, nodes.length, marker, opinion);
    const metaLeader = leaderOf((view) => view.metaLeader);
    const leaders = names.flatMap(
      (name) =>
        replicaIn(
          leaderOf((view) => replicaIn(view, name)?.cluster?.leader),
          name,
        ) ?? [],
    );
    if (metaLeader !== undefined && leaders.length === names.length) {
      const confirmed = await api<{ readonly streams: readonly string[] | null }>('STREAM.NAMES', {});
      if (String(confirmed.streams) === String(streams)) return { views, streams: leaders };
    }
    if (polls === MAX_POLLS) throw new Error('the servers do not agree on their leaders');
    await sleep(POLL_DELAY);
  }
}

export function replicaIn(view: View | undefined, stream: string): Replica | undefined {
  return view?.replicas.find(({ name }) => name === stream);
}

/** The view of the only server that considers itself the leader, if a majority agrees and it has applied the marker. */
function agreedLeader(
  views: readonly View[],
  size: number,
  marker: string,
  opinion: (view: View) => string | undefined,
): View | undefined {
  const [leader, rival] = views.filter((view) => opinion(view) === view.node);
  const supporters = views.filter((view) => opinion(view) === leader?.node);
  const isCurrent = replicaIn(leader, STREAM)?.consumer_detail?.some(
    ({ config }) => config.description === marker,
  );
  return isCurrent && rival === undefined && 2 * supporters.length > size ? leader : undefined;
}

/** A server that is down can't respond as a former leader. A paused server could, so this waits for it. */
async function viewIfRunning(node: NodeLocation): Promise<View[]> {
  try {
    return [await viewOf(node)];
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ECONNREFUSED') return [];
    throw error;
  }
}

async function viewOf({ id, address }: NodeLocation): Promise<View> {
  const { text } = await askHttp(`http://${address}:${MONITOR_PORT}/jsz?consumers=true&config=true`);
  const {
    disabled,
    meta_cluster,
    account_details = [],
  } = JSON.parse(text) as {
    readonly disabled?: boolean;
    readonly meta_cluster?: { readonly leader?: string };
    readonly account_details?: readonly { readonly stream_detail?: readonly Replica[] }[];
  };
  if (disabled) throw new Error(`JetStream is not enabled on ${id}`);
  return {
    node: id,
    metaLeader: meta_cluster?.leader,
    replicas: account_details.flatMap((account) => account.stream_detail ?? []),
  };
}
