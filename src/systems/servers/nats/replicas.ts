import { setTimeout as sleep } from 'node:timers/promises';
import { ask } from '../shared/http.ts';
import { type IntegrityCheck, type NodeSite, thrownBy } from '../toolkit.ts';

export const MONITOR_PORT = 8222;

/** A replica may still be catching up, so the replicas are compared several times. */
const TRIES = 10;
const BETWEEN_TRIES = 1_000;

interface StreamState {
  readonly messages: number;
  readonly last_seq: number;
}

interface Replica extends StreamState {
  readonly node: string;
}

/** The response of `/jsz?streams=true`, which a server answers from its own store. */
interface Monitored {
  readonly account_details?: readonly {
    readonly stream_detail?: readonly { readonly name: string; readonly state: StreamState }[];
  }[];
}

/** Clients only read from the leader, so they would notice a follower's loss only after its election. `pause`: between comparisons, ms. */
export function equalReplicas(stream: string, pause = BETWEEN_TRIES): IntegrityCheck {
  return {
    about: 'replicas that have reached the same sequence number have the same number of messages',
    async check(nodes) {
      let [before, now]: (string | undefined)[] = [];
      let problems: string[] = [];
      for (let i = 0; i < TRIES; i++) {
        const replicas = await Promise.allSettled(nodes.map((node) => stateOf(node, stream)));
        const states = replicas.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
        problems = replicas.flatMap((one, n) =>
          one.status === 'rejected' ? [`${nodes[n]!.id}: ${thrownBy(one.reason).error}`] : [],
        );
        [before, now] = [now, differenceIn(states)];
        const isAtOneSequence = states.every((state) => state.last_seq === states[0]!.last_seq);
        if (now === undefined && isAtOneSequence && states.length === nodes.length) return null;
        await sleep(pause);
      }
      if (now !== undefined && now === before) return now;
      if (problems.length > 0) throw new Error(`not every replica could be read (${problems.join('; ')})`);
      throw new Error('the replicas did not all settle at one sequence number');
    },
  };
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

async function stateOf({ id, address }: NodeSite, stream: string): Promise<Replica> {
  const { text } = await ask(`http://${address}:${MONITOR_PORT}/jsz?accounts=true&streams=true`);
  const streams = (JSON.parse(text) as Monitored).account_details?.flatMap((one) => one.stream_detail ?? []);
  const state = streams?.find(({ name }) => name === stream)?.state;
  if (state === undefined) throw new Error('the server has no replica of the stream');
  return { ...state, node: id };
}
