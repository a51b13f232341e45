import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { ask } from '../shared/http.ts';
import { type IntegrityCheck, type NodeLocation, thrownBy } from '../toolkit.ts';
import { request } from './maintenance.ts';

export const MONITOR_PORT = 8222;

/** How many times the replicas are compared, since one may still be catching up, and the pause between comparisons in ms. */
const MAX_TRIES = 10;
const RETRY_DELAY = 1_000;

interface StreamState {
  readonly messages: number;
  readonly last_seq: number;
  /** The time that the leader gave the last message. It identifies that message on every replica. */
  readonly last_ts?: string;
}

interface Replica extends StreamState {
  readonly node: string;
}

/** The response of `/jsz?streams=true`, which a server answers from its own store. */
interface JszResponse {
  readonly account_details?: readonly {
    readonly stream_detail?: readonly { readonly name: string; readonly state: StreamState }[];
  }[];
}

/**
 * Checks that all replicas of a stream agree. Clients read only from the leader, so they would notice a follower's data
 * loss only after that follower is elected. The replicas of a work queue remove acknowledged messages independently, so their messages
 * are not counted. `pause` is the time between comparisons, in ms.
 */
export function equalReplicas(stream: string, { isQueue = false, pause = RETRY_DELAY } = {}): IntegrityCheck {
  return {
    about: 'replicas give a message the same sequence number, and have the same number of messages there',
    async check(nodes) {
      let [previousDifference, difference]: (string | { readonly diverged: string } | undefined)[] = [];
      let problems: string[] = [];
      for (let i = 0; i < MAX_TRIES; i++) {
        const replicas = await Promise.allSettled(nodes.map((node) => stateOf(node, stream)));
        const states = replicas.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
        problems = replicas.flatMap((result, n) =>
          result.status === 'rejected' ? [`${nodes[n]!.id}: ${thrownBy(result.reason).error}`] : [],
        );
        [previousDifference, difference] = [
          difference,
          (isQueue ? undefined : differenceIn(states)) ?? shiftIn(states),
        ];
        const isAtOneSequence = states.every((state) => state.last_seq === states[0]!.last_seq);
        if (difference === undefined && isAtOneSequence && states.length === nodes.length) return null;
        await sleep(pause);
      }
      if (difference !== undefined && isDeepStrictEqual(difference, previousDifference)) return difference;
      if (problems.length > 0) throw new Error(`not every replica could be read (${problems.join('; ')})`);
      throw new Error('the replicas did not all settle at one sequence number');
    },
  };
}

interface StreamInfo {
  readonly cluster?: {
    readonly leader?: string;
    readonly replicas?: readonly { readonly name: string; readonly current: boolean }[];
  };
}

/** Whether a server is healthy, is in step with the stream's leader, and has every message that any replica had. */
export async function hasCaughtUp(
  node: NodeLocation,
  nodes: readonly NodeLocation[],
  stream: string,
): Promise<boolean> {
  const health = await ask(`http://${node.address}:${MONITOR_PORT}/healthz`);
  if (!health.ok) throw new Error(health.text);
  if (nodes.length === 1) return true;
  const { cluster: { leader, replicas = [] } = {} } = await request<StreamInfo>(
    node,
    `STREAM.INFO.${stream}`,
  );
  if (!leader) throw new Error('the stream has no leader');
  if (leader !== node.id && !replicas.some(({ name, current }) => name === node.id && current))
    throw new Error(`the leader ${leader} does not report ${node.id} as current`);
  const states = await Promise.all(nodes.map((other) => stateOf(other, stream)));
  const { last_seq: reached } = await stateOf(node, stream);
  const ahead = states.find(({ last_seq: last }) => last > reached);
  if (ahead === undefined) return true;
  throw new Error(
    `${node.id} is at sequence number ${reached}, and ${ahead.node} was at ${ahead.last_seq} before`,
  );
}

/** Describes replicas that are at the same sequence number with different numbers of messages. */
function differenceIn(states: readonly Replica[]): string | undefined {
  for (const { last_seq: last, messages } of states) {
    const peers = states.filter((state) => state.last_seq === last);
    if (peers.every((state) => state.messages === messages)) continue;
    const counts = peers.map((state) => `${state.node} has ${state.messages}`).join(', ');
    return `the replicas have different numbers of messages at sequence number ${last}: ${counts}`;
  }
  return undefined;
}

/** Describes replicas that have the same last message at different sequence numbers. A lagging replica has an earlier message. */
function shiftIn(states: readonly Replica[]): { readonly diverged: string } | undefined {
  for (const { last_ts: time = '', last_seq: last } of states) {
    const peers = states.filter((state) => state.last_ts === time);
    // A replica that does not know the time reports the year 1 or 1970.
    if (!(Date.parse(time) > 0) || peers.every((state) => state.last_seq === last)) continue;
    const numbers = peers.map((state) => `${state.node} at ${state.last_seq}`).join(', ');
    return { diverged: `the replicas store the same message under different sequence numbers: ${numbers}` };
  }
  return undefined;
}

async function stateOf({ id, address }: NodeLocation, stream: string): Promise<Replica> {
  const { text } = await ask(`http://${address}:${MONITOR_PORT}/jsz?accounts=true&streams=true`);
  const streams = (JSON.parse(text) as JszResponse).account_details?.flatMap(
    (account) => account.stream_detail ?? [],
  );
  const state = streams?.find(({ name }) => name === stream)?.state;
  if (state === undefined) throw new Error('the server has no replica of the stream');
  return { ...state, node: id };
}
