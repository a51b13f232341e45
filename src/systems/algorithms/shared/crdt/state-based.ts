import type { NodeId } from '../../../../core/faults/fault.ts';
import { MILLISECOND, type Nanos } from '../../../../core/world/nanos.ts';
import type { DiskError, NodeContext, NodeProgram, RequestId } from '../../../../core/world/node-program.ts';
import type { Parameters } from '../../../../core/world/parameters.ts';
import type { Bug, System } from '../../../../core/world/system.ts';
import { OutputCommit } from '../output-commit.ts';
import { readRecords } from '../record-file.ts';
import { type Query, requestClient } from '../request-client.ts';
import { covers, EMPTY_VECTOR, merge, type Vector } from '../vector.ts';
import type { Update } from './update.ts';

/**
 * A state-based CRDT, or convergent replicated data type (Shapiro, Preguiça, Baquero and Zawirski 2011, §2.2). States
 * form a semilattice: an update moves up, and a merge is the least upper bound. Merging is therefore commutative,
 * associative and idempotent, so messages may be lost, duplicated or reordered. States are immutable plain data.
 */
export interface StateBased<S> {
  readonly empty: S;
  update(state: S, update: Update): S;
  merge(local: S, remote: S): S;
  query(state: S, key: string): unknown;
  /**
   * For a state that grows with each update: the part of it that a replica with these updates lacks (a delta; Almeida, Shoker and
   * Baquero 2018). It is merged only into such a replica.
   */
  delta?: ((state: S, known: Vector) => S) | undefined;
}

/** A replica's state, and the version vector of the updates that it includes. */
interface Payload<S> {
  readonly state: S;
  readonly updates: Vector;
}

interface Gossip<S> {
  readonly payload: Payload<S>;
  /** The updates that the receiver must have, because the state is a delta that leaves them out. */
  readonly base: Vector;
  /** Whether the receiver should respond with its own state. */
  readonly answer: boolean;
}

const FILE = 'state';

/**
 * A replica of a state-based CRDT. It periodically sends its state, or a delta, to a random peer (Shapiro et al. 2011, §2.2,
 * algorithm 1).
 */
export class StateBasedReplica<S> implements NodeProgram<Gossip<S>, Query> {
  private readonly context: NodeContext<Gossip<S>>;
  private readonly object: StateBased<S>;
  private readonly gossipInterval: Nanos;
  private readonly output: OutputCommit<Gossip<S>>;
  private payload: Payload<S>;
  /** The updates that each peer last reported. */
  private readonly known: Record<NodeId, Vector> = {};

  constructor(context: NodeContext<Gossip<S>>, object: StateBased<S>, gossip: Nanos) {
    this.context = context;
    this.object = object;
    this.gossipInterval = gossip;
    this.output = new OutputCommit(context, FILE, () => {});
    this.payload = { state: object.empty, updates: {} };
  }

  onStart(): void {
    const [whole = this.payload, ...deltas] = readRecords<Payload<S>>(this.context, FILE);
    this.payload = deltas.reduce((payload, delta) => this.merged(payload, delta), whole);
    this.output.restart([this.payload]);
    this.scheduleGossip();
  }

  onRequest(request: RequestId, { f, key, value }: Query): void {
    const { state, updates } = this.payload;
    if (f === 'read') {
      const result = this.object.query(state, String(key));
      this.output.reply(request, { type: 'ok', value: { updates, state: result } });
      return;
    }
    const origin = this.context.id;
    const number = (updates[origin] ?? 0) + 1;
    this.persist({
      state: this.object.update(state, { f, key: String(key), value, origin, number }),
      updates: { ...updates, [origin]: number },
    });
    this.output.reply(request, { type: 'ok', value: { update: `${origin}:${number}`, saw: updates } });
  }

  onMessage(from: NodeId, { payload, base, answer }: Gossip<S>): void {
    const { updates } = this.payload;
    this.known[from] = payload.updates;
    if (covers(updates, base)) {
      const merged = this.merged(this.payload, payload);
      if (covers(updates, payload.updates)) this.payload = merged;
      else this.persist(merged);
    }
    if (answer) this.gossip(from, false);
  }

  onTimer(): void {
    this.scheduleGossip();
    const { peers, random } = this.context;
    if (peers.length > 0) this.gossip(random.pick(peers), true);
  }

  onSynced(_tag: string, error?: DiskError): void {
    this.output.onSynced(error);
  }

  /** Adopts and persists a state. Output is held back until that state is durable. */
  private persist(payload: Payload<S>): void {
    const { updates } = this.payload;
    this.payload = payload;
    if (this.object.delta === undefined) this.output.restart([payload]);
    else this.output.record(this.since(updates));
  }

  private gossip(to: NodeId, answer: boolean): void {
    const base = (this.object.delta && this.known[to]) ?? EMPTY_VECTOR;
    this.output.send(to, { payload: this.since(base), base, answer });
  }

  private since(known: Vector): Payload<S> {
    const { state, updates } = this.payload;
    return { state: this.object.delta?.(state, known) ?? state, updates };
  }

  private merged(local: Payload<S>, remote: Payload<S>): Payload<S> {
    return {
      state: this.object.merge(local.state, remote.state),
      updates: merge(local.updates, remote.updates),
    };
  }

  private scheduleGossip(): void {
    this.context.setTimer('gossip', this.gossipInterval / 2 + this.context.random.int(this.gossipInterval));
  }
}

const PARAMETERS = {
  gossip: {
    type: 'duration',
    default: 200 * MILLISECOND,
    about: 'mean time between the gossip rounds of a node',
  },
} as const satisfies Parameters;

/** The parts of a system's definition that differ between state-based CRDTs. */
export interface StateBasedType<S> {
  readonly name: string;
  readonly about: string;
  readonly how: readonly string[];
  readonly sources: readonly string[];
  readonly bugs: Readonly<Record<string, Bug>>;
  readonly serves: System['serves'];
  /** Creates the CRDT. Called each time a node starts. */
  object(bugs: ReadonlySet<string>): StateBased<S>;
}

const SHAPIRO = 'Shapiro, Preguiça, Baquero and Zawirski, Conflict-free Replicated Data Types, SSS 2011';

/** Defines a system for a state-based CRDT. */
export function stateBasedSystem<S>({ how, sources, object, ...rest }: StateBasedType<S>): System {
  return {
    ...rest,
    lecture: 'case studies',
    how: [
      ...how,
      'Each replica periodically sends its state to a peer, which merges it into its own state. The merge is a least upper bound, so lost, duplicated and reordered messages are harmless: replicas that have received the same updates, by any route, have the same state.',
    ],
    sources: [SHAPIRO, ...sources],
    assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
    guarantees: {
      safety: ['strong-eventual'],
      liveness: [
        { property: 'progress', given: 'a node is up' },
        { property: 'delivery', given: 'replicas can communicate' },
      ],
    },
    parameters: PARAMETERS,
    deploy({ bugs, parameters }) {
      return {
        program: (context) => new StateBasedReplica(context, object(bugs), parameters.gossip as Nanos),
        client: requestClient,
      };
    },
  };
}
