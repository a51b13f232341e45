import type { NodeId } from '../../../core/faults/fault.ts';
import {
  type Client,
  type Completion,
  ConnectionError,
  type Invocation,
} from '../../../core/world/client.ts';
import { MILLISECOND, type Nanos } from '../../../core/world/nanos.ts';
import type { ClientContext } from '../../../core/world/system.ts';
import { type Answer, isReadOnly, type Operation, operationOf } from './state-machine.ts';

/** A client's request. */
export interface Query {
  readonly client: string;
  readonly sequence: number;
  readonly operation: Operation;
}

export type Reply =
  | Answer
  /** This attempt did not add the request to any log, and never will. */
  | { readonly type: 'not-leader'; readonly leader: NodeId | null }
  /** A leader added the request to its log and then lost leadership. The request may still be committed. */
  | { readonly type: 'unknown' };

/** Maximum number of attempts per operation. Together they last much longer than an election. */
const MAX_ATTEMPTS = 10;
/** Mean pause before a retry when no leader is known. The actual pause is 0.5 to 1.5 times this. */
const PAUSE: Nanos = 60 * MILLISECOND;

/** The result of one attempt. */
type Outcome =
  | Reply
  /** The connection was refused, so the node did not receive the request. */
  | { readonly type: 'refused' }
  /** No response arrived. */
  | { readonly type: 'timeout' | 'reset' };

const TIMEOUT: Outcome = { type: 'timeout' };

/**
 * A client of a leader-based replicated log. It tries its home node, follows redirects to the leader, and otherwise
 * tries a random node. It stays with a leader for as long as the leader responds. Every attempt of an operation has the
 * same sequence number, so the operation takes effect at most once (Ongaro 2014, §6.3).
 */
export class LogClient implements Client {
  private readonly context: ClientContext;
  private readonly tryTimeout: Nanos;
  private readonly workload: string;
  private home: NodeId = '';
  private node: NodeId = '';
  /** Set when an attempt had an unknown outcome. The next operation then starts at the home node. */
  private returnHome = false;
  private sequence = 0;
  private closed = false;

  /** `workload` is the name of the workload whose operations this client performs. */
  constructor(context: ClientContext, tryTimeout: Nanos, workload: string) {
    this.context = context;
    this.tryTimeout = tryTimeout;
    this.workload = workload;
  }

  async open(node: NodeId): Promise<void> {
    this.home = node;
    this.node = node;
  }

  async close(): Promise<void> {
    this.closed = true;
  }

  async invoke(invocation: Invocation): Promise<Completion> {
    const query: Query = {
      client: this.context.id,
      sequence: ++this.sequence,
      operation: operationOf(this.workload, invocation),
    };
    let mayTakeEffect = false;
    let error = '';
    if (this.returnHome) this.node = this.home;
    this.returnHome = false;
    for (let tries = 0; tries < MAX_ATTEMPTS && !this.closed; tries++) {
      const outcome = await this.attempt(query);
      switch (outcome.type) {
        case 'ok':
          return { type: 'ok', value: outcome.value };
        case 'fail':
          return { type: 'fail', error: outcome.error };
        case 'not-leader':
        case 'refused':
          error ||= 'no-leader';
          break;
        case 'unknown':
        case 'timeout':
        case 'reset':
          // The request may now be in some node's log, and could be committed at any later time.
          mayTakeEffect = true;
          this.returnHome = true;
          error = outcome.type === 'unknown' ? 'leader-lost' : outcome.type;
          break;
      }
      await this.chooseNextNode(outcome);
    }
    return { type: mayTakeEffect && !isReadOnly(query.operation) ? 'info' : 'fail', error };
  }

  /** Makes one attempt, with a timeout. Avoids `Promise.race`, whose losing promises are slow in Node.js. */
  private attempt(query: Query): Promise<Outcome> {
    const { context, tryTimeout } = this;
    return new Promise((resolve, reject) => {
      let isPending = true;
      const settle = (outcome: unknown) => {
        if (isPending) resolve(outcome as Outcome);
        isPending = false;
      };
      const fail = (error: unknown) =>
        error instanceof ConnectionError ? settle({ type: error.code }) : reject(error);
      context.sleep(tryTimeout).then(() => settle(TIMEOUT), fail);
      context.request(this.node, query).then(settle, fail);
    });
  }

  /** Chooses the node for the next attempt, and pauses first if no leader is known. */
  private async chooseNextNode(outcome: Outcome): Promise<void> {
    const { nodes, random } = this.context;
    const leader = outcome.type === 'not-leader' ? outcome.leader : null;
    if (leader !== null) {
      this.node = leader;
      return;
    }
    const others = nodes.filter((node) => node !== this.node);
    if (others.length > 0) this.node = random.pick(others);
    await this.context.sleep(Math.floor(PAUSE / 2 + random.float() * PAUSE));
  }
}
