import type { History } from '../../histories/history.ts';
import type { Nanos } from '../../histories/op.ts';
import type { PollRequest } from '../../histories/watch-operations.ts';
import { explains } from '../../src/core/faults/kinds.ts';
import { type Disturbance, disturbancesOf } from '../history/disturbances.ts';
import { groupBy, type Operation } from '../history/operations.ts';
import { Replicas } from '../history/replicas.ts';
import type { Change } from './change-log.ts';
import { REVISED, revisionOf } from './writes.ts';

/** The state of an open watch stream after its polls so far. */
export interface Polled {
  readonly opened: Operation;
  /** The time since which the stream's client has been reading at full speed. Infinite while the client is slow. */
  readingSince: Nanos;
  /** The start times of the polls that sent a progress request. */
  readonly probes: Nanos[];
}

/** Determines how long a stream failed to deliver a change while no fault could have delayed it. */
export class Stalls {
  private readonly faults: readonly Disturbance[];
  private readonly byNode: ReadonlyMap<string | undefined, readonly Operation[]>;

  constructor(history: History, operations: readonly Operation[]) {
    this.faults = disturbancesOf(history).filter(({ kind }) => !explains(kind, 'late-timers'));
    // A router's response says nothing about the replica that feeds its streams.
    const replicas = new Replicas(history);
    this.byNode = groupBy(
      operations.filter(
        ({ f, outcome, node }) => outcome === 'ok' && REVISED.includes(f) && replicas.includes(node),
      ),
      ({ node }) => node,
    );
  }

  /**
   * Returns the start of the fault-free interval, ending at `poll`, in which the stream should have delivered the
   * change `due`. `lastDelivery` is the time of the watch's last event.
   */
  owedSince(stream: Polled, poll: Operation, due: Change, lastDelivery: Nanos): Nanos {
    const { opened, readingSince, probes } = stream;
    let since = Math.max(opened.endTime, readingSince, due.witness.endTime, lastDelivery);
    for (const fault of this.faults) {
      if (fault.begin > poll.endTime) break;
      const isLocal = fault.node === undefined || opened.node === undefined || fault.node === opened.node;
      const overlapsStream = fault.end >= opened.startTime;
      // After a kill, the client may never notice that its connection is dead, so no delivery is required.
      if (isLocal && fault.kills && overlapsStream) return Number.POSITIVE_INFINITY;
      if (fault.node === undefined && overlapsStream)
        since = Math.max(since, probes.find((time) => time >= fault.end) ?? Number.POSITIVE_INFINITY);
      // A fault of another node can only keep the change from reaching this node.
      if (fault.until > since)
        since = Math.max(
          since,
          isLocal ? fault.until : Math.min(fault.until, this.arrival(due, opened.node)),
        );
    }
    return since;
  }

  /** Returns a time by which the node had definitely applied the change, or infinity if no operation shows that. */
  private arrival({ revision }: Change, node: string | undefined): Nanos {
    return (
      this.byNode.get(node)?.find((op) => revisionOf(op) >= revision)?.endTime ?? Number.POSITIVE_INFINITY
    );
  }
}

/** The earliest time at which a poll can have collected the stream's messages. */
export function takenAt({ argument, startTime, endTime }: Operation): Nanos {
  return Math.min(endTime, startTime + ((argument as Partial<PollRequest>).wait ?? 0));
}
