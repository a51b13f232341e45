import type { NodeId } from '../../../../core/faults/fault.ts';
import type { NodeContext } from '../../../../core/world/node-program.ts';
import { onPrepare, onPrepared, order, prepareAll } from './ordering.ts';
import {
  type Item,
  isLeader,
  leaderOf,
  resetTimeout,
  type TotalOrderMessage,
  type TotalOrderOptions,
  type TotalOrderState,
} from './state.ts';
import { campaign, enterView, fetchView, onFetch, onStart, onVote } from './view-change.ts';

/** The name of the only timer that `TotalOrder` uses. */
export const TOTAL_ORDER_TIMER = 'total-order';

/**
 * Leader-based total-order broadcast: every node delivers the same items in the same order, once each. The leader
 * orders each item and commits it once a majority has it. If the leader goes silent, the next node takes over with the
 * most advanced log of a majority. This is Viewstamped Replication (Oki and Liskov 1988; Liskov and Cowling 2012)
 * without the recovery protocol. It tolerates fair-loss links, asynchrony and the permanent crash of a minority.
 */
export class TotalOrder<P> {
  private readonly state: TotalOrderState<P>;

  constructor(context: NodeContext<TotalOrderMessage<P>>, options: TotalOrderOptions<P>) {
    const nodes = [context.id, ...context.peers].sort();
    this.state = {
      context,
      options,
      nodes,
      majority: Math.floor(nodes.length / 2) + 1,
      view: 0,
      status: 'normal',
      lastNormal: 0,
      log: [],
      unapplied: [],
      delivered: 0,
      heardAt: 0,
      timeout: 0,
      acknowledged: new Map(),
      ordered: new Set(),
      votes: new Map(),
      submitted: new Map(),
      itemCount: 0,
    };
  }

  start(): void {
    resetTimeout(this.state);
    this.scheduleTick();
  }

  /** Whether this node believes that it is the leader. Another node may have taken over without its knowledge. */
  get leads(): boolean {
    return isLeader(this.state);
  }

  /** The leader as far as this node knows. */
  get leader(): NodeId | null {
    return this.state.status === 'normal' ? leaderOf(this.state) : null;
  }

  /** Whether everything in this node's log is delivered. */
  get settled(): boolean {
    return this.state.delivered === this.state.log.length;
  }

  /** Broadcasts a payload, which every node eventually delivers unless this node crashes. Returns the item's id. */
  broadcast(payload: P): string {
    const item = this.newItem(payload);
    this.state.submitted.set(item.id, item);
    this.submit(item);
    return item.id;
  }

  /** On the leader: appends a payload at the next index. It is not resubmitted, so it may be lost in a view change. */
  order(payload: P): string {
    const item = this.newItem(payload);
    order(this.state, item);
    return item.id;
  }

  onMessage(from: NodeId, message: TotalOrderMessage<P>): void {
    const { state } = this;
    if (message.type === 'submit') {
      if (isLeader(state)) order(state, message.item);
      return;
    }
    const { type, view } = message;
    if (view < state.view) return;
    if (type === 'start') {
      onStart(state, from, message);
    } else if (type === 'prepare') {
      if (view === state.view && state.status === 'normal') onPrepare(state, from, message);
      else fetchView(state, from, view);
    } else if (type === 'change' || type === 'vote') {
      if (view > state.view) enterView(state, view);
      if (type === 'vote' && leaderOf(state) === state.context.id) onVote(state, from, message);
    } else if (view === state.view && isLeader(state)) {
      if (type === 'prepared') onPrepared(state, from, message);
      else onFetch(state, from, message);
    }
  }

  /** Handles `TOTAL_ORDER_TIMER`. */
  onTimer(): void {
    const { state } = this;
    const { context, options } = state;
    this.scheduleTick();
    for (const item of state.submitted.values()) this.submit(item);
    const silentFor = context.monotonic() - state.heardAt;
    if (isLeader(state)) prepareAll(state);
    else if (options.suspectAfter !== null && silentFor > state.timeout) enterView(state, state.view + 1);
    else if (state.status === 'changing') campaign(state);
  }

  private newItem(payload: P): Item<P> {
    return { id: `${this.state.context.id}.${++this.state.itemCount}`, payload };
  }

  private submit(item: Item<P>): void {
    const { state } = this;
    if (isLeader(state)) order(state, item);
    else if (state.status === 'normal') state.context.send(leaderOf(state), { type: 'submit', item });
  }

  private scheduleTick(): void {
    this.state.context.setTimer(TOTAL_ORDER_TIMER, this.state.options.heartbeat);
  }
}
