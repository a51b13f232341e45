import { DELIVERIES, MAX_OUTAGE } from '../../../../checkers/any-run/final-state.ts';
import type { Op } from '../../../../histories/op.ts';
import { isAnswer } from '../../../../histories/rejections.ts';
import { polledNothing } from '../../../../workloads/shared/log-positions.ts';
import type { Generator } from '../../../core/generator/generator.ts';
import { type Draft, once } from '../../../core/generator/operations.ts';
import { sleep } from '../../../core/generator/pace.ts';
import { chain, phases } from '../../../core/generator/sequence.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import { isSimulated } from '../../../core/world/world.ts';
import { type Backlog, MAX_EMPTY_POLLS } from './backlog.ts';
import type { Liveness } from './liveness.ts';
import { MAX_PAUSE, type Outage, type OutageStatus, type RecoveryBound } from './recovery-bound.ts';
import type { Reading } from './work-meter.ts';

/**
 * Gives a system that fails its final reads until the recovery bound, so that the checkers can distinguish a slow recovery from none. It
 * repeats the failed operations in turn. As soon as one succeeds, it runs the final reads again. With a `backlog`, it also
 * waits and reads again if acknowledged messages were not delivered. A run whose final reads succeed is unchanged.
 */
export function withFinalRetries(
  newFinale: () => Generator,
  backlog: Backlog | undefined,
  { state, bound, doubts }: Liveness,
): Generator {
  const first = newFinale();
  let second = newFinale();
  const outage = new FailedReads(bound);
  let status: OutageStatus = 'pending';
  let hasBegun = false;
  let attempts = 0;
  let emptyPolls = 0;
  let lastTries: Draft[] | undefined;

  const retry = (): Generator | null => {
    const { operations } = outage;
    if (operations.length === 0) return null;
    const retryStatus = bound.statusOf(outage, 'reads');
    if (retryStatus === 'pending')
      return phases(
        sleep(bound.pauseIn(outage, MAX_PAUSE)),
        once(operations[attempts++ % operations.length]!),
        DONE,
      );
    // Late retries are far apart, and may all have missed the one node that serves them.
    lastTries ??= outage.onEachNode;
    if (lastTries.length > 0) return phases(once(lastTries.shift()!), DONE);
    if (state.excuses.reason !== undefined) return null;
    if (retryStatus === 'undecided') doubts.addClockExcuse('the final reads kept failing');
    else state.isDown = true;
    return null;
  };

  /** Empties a queue again and again, until it has delivered everything, or nothing for the whole bound. */
  const drainAgain = (): Generator => {
    let [began, progress] = [bound.reading(), backlog!.progress];
    return chain(() => {
      if (backlog!.progress !== progress) {
        [began, progress] = [bound.reading(), backlog!.progress];
        if (!backlog!.any) return null;
      }
      const until = state.world.now();
      status = bound.statusOf({ began, until }, 'reads');
      if (status !== 'pending') return null;
      second = newFinale();
      return phases(sleep(Math.max(SECOND, Math.floor((until - began.time) / 100))), second, DONE);
    });
  };

  /** Reads the logs again until they have delivered everything. The last round follows the bound, since only that round can show a loss. */
  const pollAgain = (): Generator => {
    const began = bound.reading();
    const round = (): Generator => {
      status = bound.statusOf({ began, until: state.world.now() }, 'reads');
      second = newFinale();
      return second;
    };
    return chain(() => {
      if (status !== 'pending' || !backlog!.any) return null;
      const waited = state.world.now() - began.time;
      const left = bound.limitFor('reads') + state.excuses.clockSkew - waited;
      const longest = Math.max(MAX_OUTAGE, bound.pauseIn({ began }, 0));
      // Each round reads all messages, so the pauses grow quickly.
      const pause = Math.min(SECOND + 3 * waited, longest, left > 0 ? left : longest);
      return phases(sleep(pause), lazily(round), DONE);
    });
  };

  const awaitBacklog = (): Generator => {
    if (!backlog?.any) return DONE;
    const conclude = (): Generator => {
      if (status === 'undecided' && backlog!.any) doubts.addClockExcuse('some messages were not delivered');
      return DONE;
    };
    return phases(backlog.progress === undefined ? pollAgain() : drainAgain(), lazily(conclude));
  };

  const isEarlyEmptyPoll = (event: Op, clients: number): boolean => {
    const isPoll = event.type === 'ok' && event.f === 'poll';
    if (!isPoll || status === 'pending' || !backlog?.any) return false;
    emptyPolls = polledNothing(event) ? emptyPolls + 1 : 0;
    return emptyPolls > 0 && emptyPolls < MAX_EMPTY_POLLS * clients;
  };

  const decide = (): Generator => {
    // Minutes of real time are worth waiting only if they can show a violation.
    const isFutile = !state.baseline.hasSuccesses || state.excuses.reason !== undefined;
    if (isFutile && !isSimulated(state.world.kind)) return DONE;
    if (outage.needsRetries)
      return phases(
        chain(retry),
        lazily(() => (outage.operations.length === 0 ? second : DONE)),
        lazily(() => (outage.operations.length === 0 ? awaitBacklog() : DONE)),
      );
    return awaitBacklog();
  };

  const finale = phases({ next: (context) => first.next(context) }, lazily(decide));
  return {
    next(context) {
      hasBegun = true;
      return finale.next(context);
    },
    observe(event, context) {
      first.observe?.(event, context);
      if (!isEarlyEmptyPoll(event, context.concurrency)) second.observe?.(event, context);
      backlog?.observe(event);
      if (hasBegun && event.process !== 'nemesis') outage.observe(event);
    },
  };
}

const DONE: Generator = { next: () => 'done' };

/** Chooses a generator when it is first polled. */
function lazily(choose: () => Generator): Generator {
  let chosen: Generator | undefined;
  return { next: (context) => (chosen ??= choose()).next(context) };
}

/** The final operations since the last one that the system answered. */
class FailedReads implements Outage {
  /** The distinct operations. */
  operations: Draft[] = [];
  began: Reading = { time: 0, work: 0 };
  until: Nanos = 0;
  private readonly bound: RecoveryBound;
  private readonly seen = new Set<string>();
  private hasAnswered = false;

  constructor(bound: RecoveryBound) {
    this.bound = bound;
  }

  /** Whether no final read was answered, a queue stopped delivering, or the workload's own retries have lasted long enough to be judged. */
  get needsRetries(): boolean {
    const last = this.operations.at(-1);
    const isLong = this.until - this.began.time >= MAX_OUTAGE;
    return last !== undefined && (!this.hasAnswered || DELIVERIES.has(last.f) || isLong);
  }

  /** The first operation, for each node that has failed one. */
  get onEachNode(): Draft[] {
    const nodes = new Set(this.operations.map(({ node }) => node));
    return [...nodes].map((node) => ({ ...this.operations[0]!, node }));
  }

  observe(event: Op): void {
    const { type, f, key, value, node, time } = event;
    if (type === 'invoke') {
      if (this.operations.length === 0) this.began = this.bound.reading();
      this.until = time;
      const id = JSON.stringify([f, key, node]);
      if (!this.seen.has(id)) this.operations.push({ f, key, value, node });
      this.seen.add(id);
    } else if (isAnswer(event)) {
      this.hasAnswered = true;
      this.operations = [];
      this.seen.clear();
    }
  }
}
