import type { NodeId } from '../../../../core/faults/fault.ts';
import type { Nanos } from '../../../../core/world/nanos.ts';
import type { NodeContext } from '../../../../core/world/node-program.ts';

/** A broadcast message. Its id is unique, so it is ordered once however often it is submitted. */
export interface Item<P> {
  readonly id: string;
  readonly payload: P;
}

export type TotalOrderMessage<P> =
  /** Asks the leader to order an item. */
  | { readonly type: 'submit'; readonly item: Item<P> }
  /** Carries the leader's items from index `start`, and the committed length. Without items it is a heartbeat. */
  | {
      readonly type: 'prepare';
      readonly view: number;
      readonly start: number;
      readonly items: readonly Item<P>[];
      readonly committed: number;
    }
  /** Acknowledges that the sender has the first `length` items of the view's log. */
  | { readonly type: 'prepared'; readonly view: number; readonly length: number }
  /** Announces that the sender has entered `view`, and left all lower views. */
  | { readonly type: 'change'; readonly view: number }
  | Vote<P>
  /** Starts a view, and carries its log from index `start`. All earlier items are committed. */
  | {
      readonly type: 'start';
      readonly view: number;
      readonly start: number;
      readonly items: readonly Item<P>[];
      readonly committed: number;
    }
  /** Requests the view's log, because the sender missed the `start` message. The sender has delivered `delivered` items. */
  | { readonly type: 'fetch'; readonly view: number; readonly delivered: number };

/** To the leader of a new view: the sender's log, and the last view in which the sender's status was normal. */
export interface Vote<P> {
  readonly type: 'vote';
  readonly view: number;
  readonly lastNormal: number;
  readonly log: readonly Item<P>[];
  readonly committed: number;
}

export interface TotalOrderOptions<P> {
  /** The interval of heartbeats and retransmissions. */
  readonly heartbeat: Nanos;
  /**
   * The minimum failure detector timeout. After 1 to 2 times this long without a message from the leader, a node moves
   * to the next view. Null disables view changes.
   */
  readonly suspectAfter: Nanos | null;
  /** Supported bugs: `promoted-behind`, `acks-before-apply`, `delivers-on-receipt`. */
  readonly bugs: ReadonlySet<string>;
  /** Called for each item, on every node in the same order. */
  deliver(item: Item<P>): void;
}

/** A node's broadcast state. It is not persisted, because nodes are crash-stop. */
export interface TotalOrderState<P> {
  readonly context: NodeContext<TotalOrderMessage<P>>;
  readonly options: TotalOrderOptions<P>;
  /** All nodes in alphabetical order. The leader of view v is `nodes[v % nodes.length]`. */
  readonly nodes: readonly NodeId[];
  readonly majority: number;
  view: number;
  /** `changing`: the node does not have this view's log yet. */
  status: 'normal' | 'changing';
  /** The last view in which this node's status was normal. */
  lastNormal: number;
  log: Item<P>[];
  /** Only with the bug `acks-before-apply`: items that are acknowledged but not in the log yet. */
  unapplied: Item<P>[];
  /** The length of the log's committed and delivered prefix. */
  delivered: number;
  /** When this node last heard from the leader or entered the current view, in monotonic time. */
  heardAt: Nanos;
  /** The current randomized timeout, counted from `heardAt`. */
  timeout: Nanos;
  /** On the leader: each follower's log length, and the ids of all items in the log. */
  acknowledged: Map<NodeId, number>;
  ordered: Set<string>;
  /** On the leader of a view that has not started: the votes received. */
  votes: Map<NodeId, Vote<P>>;
  /** Items that this node has submitted and not yet delivered. They are resubmitted on every tick. */
  readonly submitted: Map<string, Item<P>>;
  /** The number of items that this node has created. */
  itemCount: number;
}

export function leaderOf<P>({ nodes, view }: TotalOrderState<P>): NodeId {
  return nodes[view % nodes.length]!;
}

export function isLeader<P>(state: TotalOrderState<P>): boolean {
  return state.status === 'normal' && leaderOf(state) === state.context.id;
}

/** Restarts the failure detector with a new random timeout, after a leader's message or a view change. */
export function resetTimeout<P>(state: TotalOrderState<P>): void {
  const { context, options } = state;
  state.heardAt = context.monotonic();
  const shortest = options.suspectAfter ?? 0;
  state.timeout = shortest + context.random.int(shortest + 1);
}
