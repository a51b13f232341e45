import type { NodeId } from '../../../core/faults/fault.ts';
import {
  type Client,
  type Completion,
  ConnectionError,
  type Invocation,
} from '../../../core/world/client.ts';
import { MILLISECOND, type Nanos } from '../../../core/world/nanos.ts';
import type { ClientContext } from '../../../core/world/system.ts';
import { EMPTY_VECTOR, merge, type Vector } from '../shared/vector.ts';
import type { Query, Reply } from './messages.ts';

/** The session of a client process. It survives reconnections. */
export interface Session {
  /** The versions that the session has read or written, with their dependencies. */
  seen: Vector;
  /** The subset of `seen` that the session wrote. */
  wrote: Vector;
  /** The replica that answered last. */
  node: NodeId | null;
}

export interface SessionOptions {
  readonly bugs: ReadonlySet<string>;
  /** Probability that an operation goes to a replica other than the session's home replica. */
  readonly roam: number;
}

/** Maximum number of attempts per operation. */
const MAX_ATTEMPTS = 10;
/** Pause after a replica responds `behind`, to give it time to catch up. */
const PAUSE: Nanos = 20 * MILLISECOND;

/** A client that prefers its home replica and sends its version vector with each request (Terry et al. 1994, §4). */
export class SessionClient implements Client {
  private readonly context: ClientContext;
  private readonly session: Session;
  private readonly options: SessionOptions;
  private home: NodeId = '';
  private closed = false;

  constructor(context: ClientContext, session: Session, options: SessionOptions) {
    this.context = context;
    this.session = session;
    this.options = options;
  }

  async open(node: NodeId): Promise<void> {
    this.home = node;
  }

  async close(): Promise<void> {
    this.closed = true;
  }

  async invoke({ f, key, value }: Invocation): Promise<Completion> {
    const { context } = this;
    let error = '';
    const nodes = this.replicasToTry();
    for (let i = 0; i < MAX_ATTEMPTS && !this.closed; i++) {
      const node = nodes[i % nodes.length]!;
      try {
        const reply = (await context.request(node, this.query(f, String(key), value, node))) as Reply;
        if (reply.type === 'ok') {
          this.updateSession(f, node, reply.seen);
          return { type: 'ok', value: reply.value, node };
        }
        error = 'behind';
        await context.sleep(PAUSE);
      } catch (cause) {
        if (!(cause instanceof ConnectionError)) throw cause;
        error = cause.code;
        if (cause.code === 'reset' && f !== 'read') return { type: 'info', error, node };
      }
    }
    return { type: 'fail', error };
  }

  /** The order in which to try replicas: the home replica first or, with probability `roam`, last. */
  private replicasToTry(): NodeId[] {
    const { nodes, random } = this.context;
    const others = random.shuffle(nodes.filter((node) => node !== this.home));
    return random.chance(this.options.roam) ? [...others, this.home] : [this.home, ...others];
  }

  private query(f: string, key: string, value: unknown, node: NodeId): Query {
    const { session } = this;
    const { bugs } = this.options;
    const changesReplica = session.node !== null && session.node !== node;
    // The bug: without its vector, the session may read state older than its earlier reads.
    const seen = changesReplica && bugs.has('moves-without-vector') ? EMPTY_VECTOR : session.seen;
    // A write may be caused by an earlier read, so it must depend on the versions that the session read.
    const dependencies = bugs.has('read-dependencies-dropped') ? session.wrote : seen;
    return { f, key, value, seen, dependencies };
  }

  private updateSession(f: string, node: NodeId, seen: Vector): void {
    const { session } = this;
    session.node = node;
    session.seen = merge(session.seen, seen);
    if (f === 'write') session.wrote = merge(session.wrote, seen);
  }
}
