import type { NodeId } from '../../../../core/faults/fault.ts';
import type { Nanos } from '../../../../core/world/nanos.ts';
import type { DiskError, NodeContext, NodeProgram, RequestId } from '../../../../core/world/node-program.ts';
import type { Bug, Guarantee, System } from '../../../../core/world/system.ts';
import { CausalOrder, type CausalPayload } from '../../causal-broadcast/causal-order.ts';
import { FifoOrder } from '../broadcast/fifo-order.ts';
import { Flooding, type FloodPacket } from '../broadcast/flooding.ts';
import type { Message } from '../broadcast/message.ts';
import type { Order } from '../broadcast/order.ts';
import { FLOODING_PARAMETERS } from '../broadcast/parameters.ts';
import { OutputCommit } from '../output-commit.ts';
import { readRecords } from '../record-file.ts';
import { type Query, requestClient } from '../request-client.ts';
import type { Update } from './update.ts';

/** The reason why an update is rejected. */
export interface Refusal {
  readonly refused: string;
}

/**
 * An operation-based CRDT, or commutative replicated data type (Shapiro, Preguiça, Baquero and Zawirski 2011, §2.3).
 * Each effect is delivered to every replica exactly once, in causal order. Concurrent effects must commute.
 */
export interface OperationBased<E> {
  /** At the source: computes the update's effect as plain data, without changing the state. */
  prepare(update: Update): E | Refusal;
  /** Applies an effect. Runs at every replica, including the source. */
  apply(effect: E, source: Pick<Update, 'origin' | 'number'>): void;
  query(key: string): unknown;
  /** Extra fields for the response to an update, computed after it is applied. */
  answer?(effect: E): Readonly<Record<string, unknown>>;
}

type Packet = FloodPacket<CausalPayload>;

interface OperationBasedOptions {
  readonly order: Order<CausalPayload>;
  /** The enabled bugs. The broadcast implements `no-retry`. */
  readonly bugs: ReadonlySet<string>;
  readonly resend: Nanos;
}

const FILE = 'updates';
const TICK = 'tick';

/** A replica of an operation-based CRDT, on top of reliable causal broadcast (Shapiro et al. 2011, §2.3, algorithm 2). */
export class OperationBasedReplica<E extends object> implements NodeProgram<Packet, Query> {
  private readonly context: NodeContext<Packet>;
  private readonly object: OperationBased<E>;
  private readonly order: Order<CausalPayload>;
  private readonly resend: Nanos;
  private readonly output: OutputCommit<Packet>;
  private readonly spread: Flooding<CausalPayload>;
  /** For each replica, the number of its updates applied here. */
  private readonly applied: Record<NodeId, number> = {};

  constructor(
    context: NodeContext<Packet>,
    object: OperationBased<E>,
    { order, bugs, resend }: OperationBasedOptions,
  ) {
    this.context = context;
    this.object = object;
    this.order = order;
    this.resend = resend;
    this.output = new OutputCommit(context, FILE, () => {});
    const accept = (message: Message<CausalPayload>) => this.accept(message);
    this.spread = new Flooding({ context, output: this.output, accept }, { bugs, relay: true });
  }

  onStart(): void {
    const messages = readRecords<Message<CausalPayload>>(this.context, FILE);
    for (const message of messages) {
      this.deliver(message);
      this.spread.restore(message);
    }
    this.output.restart(messages);
    this.context.setTimer(TICK, this.resend);
  }

  onRequest(request: RequestId, { f, key, value }: Query): void {
    const origin = this.context.id;
    const saw = { ...this.applied };
    if (f === 'read') {
      this.output.reply(request, {
        type: 'ok',
        value: { updates: saw, state: this.object.query(String(key)) },
      });
      return;
    }
    const number = (saw[origin] ?? 0) + 1;
    const effect = this.object.prepare({ f, key: String(key), value, origin, number });
    if ('refused' in effect) {
      this.output.reply(request, { type: 'fail', error: effect.refused });
      return;
    }
    const message = { origin, n: number, payload: this.order.payload(effect) };
    this.accept(message);
    this.spread.broadcast(message);
    const extraFields = this.object.answer?.(effect);
    this.output.reply(request, { type: 'ok', value: { update: `${origin}:${number}`, saw, ...extraFields } });
  }

  onMessage(from: NodeId, packet: Packet): void {
    this.spread.onPacket(from, packet);
  }

  onTimer(): void {
    this.context.setTimer(TICK, this.resend);
    this.spread.onTick();
  }

  onSynced(_tag: string, error?: DiskError): void {
    this.output.onSynced(error);
  }

  private accept(message: Message<CausalPayload>): void {
    this.output.record(message);
    this.deliver(message);
  }

  private deliver(message: Message<CausalPayload>): void {
    for (const { origin, n, payload } of this.order.receive(message)) {
      this.object.apply(payload.value as E, { origin, number: n });
      this.applied[origin] = n;
    }
  }
}

/** The parts of a system's definition that differ between operation-based CRDTs. */
export interface OperationBasedType<E> {
  readonly name: string;
  readonly about: string;
  readonly how: readonly string[];
  readonly sources: readonly string[];
  /** Guarantees in addition to strong eventual consistency. */
  readonly safety: readonly Guarantee[];
  readonly bugs: Readonly<Record<string, Bug>>;
  readonly serves: System['serves'];
  /** Creates an empty CRDT. Called each time a node starts. */
  object(bugs: ReadonlySet<string>): OperationBased<E>;
}

/**
 * Defines a system for an operation-based CRDT. The bug `fifo-only` disables causal order, and the bug `no-retry`
 * disables retransmission.
 */
export function operationBasedSystem<E extends object>({
  how,
  safety,
  object,
  ...rest
}: OperationBasedType<E>): System {
  return {
    ...rest,
    lecture: 'case studies',
    how: [
      ...how,
      'Operations are sent by reliable causal broadcast, as in the system causal-broadcast. Each replica applies each operation once, after all operations that its origin had seen. Only concurrent operations can arrive in different orders, and they commute.',
    ],
    assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
    guarantees: {
      safety: ['strong-eventual', ...safety],
      liveness: [
        { property: 'progress', given: 'a node is up' },
        { property: 'delivery', given: 'replicas can communicate' },
      ],
    },
    parameters: FLOODING_PARAMETERS,
    deploy({ bugs, parameters }) {
      const resend = parameters.resend as Nanos;
      return {
        program(context) {
          // The bug: with FIFO order alone, an update may arrive before its dependencies from other senders.
          const order = bugs.has('fifo-only')
            ? new FifoOrder<CausalPayload>(new Set())
            : new CausalOrder(context.id, new Set());
          return new OperationBasedReplica(context, object(bugs), { order, bugs, resend });
        },
        client: requestClient,
      };
    },
  };
}
