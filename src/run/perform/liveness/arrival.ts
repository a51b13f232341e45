import { isReadOnly } from '../../../../checkers/any-run/reads.ts';
import { DEFAULT_BUDGET } from '../../../../checkers/checker.ts';
import { runChecker } from '../../../../checkers/compose.ts';
import { MAY_HAVE_DIVERGED } from '../../../../checkers/sets/set-full.ts';
import { historyOf } from '../../../../histories/builder.ts';
import type { Op } from '../../../../histories/op.ts';
import { polledNothing } from '../../../../workloads/shared/log-positions.ts';
import type { Generator } from '../../../core/generator/generator.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import { mayBeLag } from '../../judging/late-replicas.ts';
import { ReplicaReads } from '../../judging/replica-reads.ts';
import { type Backlog, backlogOf, MAX_EMPTY_POLLS } from './backlog.ts';
import type { Attempt } from './check-clients.ts';
import { playAside } from './continued-workload.ts';
import { convergenceCheckers } from './convergence-rules.ts';
import type { Liveness } from './liveness.ts';
import type { Shortfall } from './outages.ts';
import type { WorkloadCheck } from './workload-check.ts';

const FURTHER_OPERATIONS = 100;

const UNREAD = 'the final reads failed';

/** Whether a test's updates must arrive somewhere: at the consumers of a queue or a log, or at all replicas. */
export function needsArrival(test: SystemTest): boolean {
  return backlogOf(test.workload.name, true) !== undefined || convergenceCheckers(test).length > 0;
}

/** Repeats the final reads after the workload has continued, until the workload's checkers miss no acknowledged update. */
export class Arrival {
  private readonly liveness: Liveness;
  private readonly check: WorkloadCheck;
  private readonly earlier: readonly Op[];
  private hasReadAgain = false;

  /** `earlier` has the events that precede the check. */
  constructor(liveness: Liveness, check: WorkloadCheck, earlier: readonly Op[]) {
    this.liveness = liveness;
    this.check = check;
    this.earlier = earlier;
  }

  /** Returns whether the updates have arrived. If the run has already missed some, its own checkers report that. */
  async await(): Promise<boolean> {
    const { state } = this.liveness;
    const { kinds } = state.baseline;
    const update = this.check.clients.attempts.find(
      ({ op, kind, completion }) =>
        completion.type === 'ok' && !kinds.isReadOnly(kind) && !isReadOnly(op) && op.value !== null,
    );
    if (update === undefined || !needsArrival(state.test)) return true;
    if (this.backlogAfter([]) === undefined) return this.awaitConvergence(update.kind);
    const { events } = this.check.clients;
    if (this.backlogAfter(this.earlier)!.any) return true;
    if (!(await this.awaitDelivery(this.earlier, 0, update.kind))) return false;
    if (!this.backlogAfter(events)!.any) return true;
    // The run's indeterminate dequeues may have removed the missing messages, but no later ones.
    const from = events.length;
    return (
      (await this.check.require(FURTHER_OPERATIONS)) !== undefined &&
      this.awaitDelivery([], from, update.kind)
    );
  }

  private backlogAfter(events: readonly Op[]): Backlog | undefined {
    const backlog = backlogOf(this.liveness.state.test.workload.name, true);
    for (const event of events) backlog?.observe(event);
    return backlog;
  }

  /** Judges `earlier` and the check's events since `from`. The bound restarts whenever a queue delivers, since a slow queue is not stuck. */
  private async awaitDelivery(earlier: readonly Op[], from: number, kind: string): Promise<boolean> {
    const { clients, outages } = this.check;
    const backlog = this.backlogAfter(earlier)!;
    let observed = from;
    const isPending = (): boolean => {
      for (; observed < clients.events.length; observed++) backlog.observe(clients.events[observed]!);
      return backlog.any;
    };
    do {
      isPending();
      const { progress } = backlog;
      const round = async (): Promise<Shortfall | undefined> => {
        const reads = await this.readAgain(() => backlog.progress === undefined && isPending());
        const isRead = reads.some(({ error }) => error === undefined);
        if ((isRead && !isPending()) || backlog.progress !== progress) return undefined;
        return { kinds: [kind], lag: 'delivery', ...(!isRead && { doubt: UNREAD }) };
      };
      if (!(await outages.awaitEnd(clients.attempts, round))) return false;
    } while (isPending());
    return true;
  }

  private async awaitConvergence(kind: string): Promise<boolean> {
    const { clients, outages } = this.check;
    const { state, bound } = this.liveness;
    const isFinal = ({ time }: Op): boolean => time >= state.healedAt;
    if (this.lags(this.withoutReads(this.earlier, isFinal))) return true;
    const updates = this.withoutReads([...this.earlier, ...clients.events], () => false);
    // A checker ignores the reads that precede its deadline.
    const postponed = (event: Op): Op => ({ ...event, time: event.time + bound.limitFor('effects') });
    return outages.awaitEnd(clients.attempts, async () => {
      const first = clients.events.length;
      const reads = (await this.readAgain()).filter(({ completion }) => completion.type === 'ok');
      if (reads.length === 0) return { kinds: [kind], lag: 'delivery', doubt: UNREAD };
      if (!this.lags([...updates, ...clients.events.slice(first).map(postponed)])) return undefined;
      const replicas = new ReplicaReads();
      for (const { op, node, completion } of reads)
        replicas.note(op, completion.node ?? node, completion.value);
      const [read] = replicas.diverging;
      if (read === undefined) return { kinds: [kind], lag: 'delivery' };
      const keys = replicas.diverging.flatMap((op) => state.baseline.kinds.keysOf(op));
      return { kinds: [read.f], ...(keys.length > 0 && { keys }), lag: 'replication' };
    });
  }

  /** Makes the final reads of the data that the check has used. While `mayHaveMore` holds, a few empty polls do not end them. */
  async readAgain(mayHaveMore = (): boolean => false): Promise<Attempt[]> {
    const { state } = this.liveness;
    const { clients } = this.check;
    const { workload, workloadOptions } = state.test;
    // Followers that refuse reads would make the round wait for their retries, so the first round leaves them out.
    const readers = state.liveNodes.filter((node) => state.finalReaders.has(node));
    const nodes = readers.length > 0 && !this.hasReadAgain ? readers : state.liveNodes;
    this.hasReadAgain = true;
    const finale = workload.finale({ ...workloadOptions, nodes });
    const [events, first] = [[...clients.events], clients.attempts.length];
    let emptyPolls = 0;
    const reads: Generator = {
      next(context) {
        for (const event of events.splice(0)) finale.observe?.(event, context);
        return finale.next(context);
      },
      observe(event, context) {
        const isEarly =
          polledNothing(event) && mayHaveMore() && ++emptyPolls < MAX_EMPTY_POLLS * context.concurrency;
        if (!isEarly) finale.observe?.(event, context);
      },
    };
    await playAside(state, reads, async (op, home) => {
      const attempts = state.liveNodes.includes(op.node!)
        ? [await clients.send(op, op.node!)]
        : await clients.sendToAny(op, clients.nodeOf(op.thread) ?? home);
      const { node, completion } = attempts.at(-1)!;
      return { node, ...completion };
    });
    return clients.attempts.slice(first);
  }

  private lags(events: readonly Op[]): boolean {
    const history = historyOf(events);
    return convergenceCheckers(this.liveness.state.test).some((checker) => {
      const { anomalies, vacuous } = runChecker(checker, history, { budget: DEFAULT_BUDGET });
      // An update that was sent twice may look like a lost update.
      const lagging = anomalies.filter((anomaly) => mayBeLag(anomaly) && anomaly.kind !== 'lost-update');
      return lagging.length > 0 || vacuous.includes(MAY_HAVE_DIVERGED);
    });
  }

  /** Drops the reads that `isKept` rejects, since a checker could take a stale read for a node's last one. */
  private withoutReads(events: readonly Op[], isKept: (invocation: Op) => boolean): Op[] {
    const { kinds } = this.liveness.state.baseline;
    const reading = new Set<Op['process']>();
    return events.filter((event) => {
      if (event.process === 'nemesis') return true;
      if (event.type !== 'invoke') return !reading.delete(event.process);
      const isDropped = (kinds.isReadOnly(kinds.kindOf(event)) || isReadOnly(event)) && !isKept(event);
      if (isDropped) reading.add(event.process);
      return !isDropped;
    });
  }
}
