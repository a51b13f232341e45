import { isReadOnly } from '../../../../checkers/any-run/reads.ts';
import { historyOf } from '../../../../histories/builder.ts';
import type { Op } from '../../../../histories/op.ts';
import { isAnswer } from '../../../../histories/rejections.ts';
import { UNRECOVERED, type Unrecovered } from '../../../../histories/stuck-events.ts';
import { COMPARE } from '../../../core/world/server-api.ts';
import { finalOperations } from '../../judging/evidence.ts';
import type { Monitor } from '../monitor.ts';
import { Arrival } from './arrival.ts';
import { errorOf } from './baseline.ts';
import { isSuccess } from './check-clients.ts';
import { violatingEvents } from './continued-history.ts';
import type { Liveness } from './liveness.ts';
import type { Failures } from './outages.ts';
import { WorkloadCheck } from './workload-check.ts';

/** The size of the sample: a share of the run's operations. Keys that it has missed may extend it to the maximum. */
const SAMPLE = { min: 60, max: 200, share: 0.1 };

/**
 * Checks that a run's workload works again after its final reads, and ends a run whose servers are in a livelock.
 * A failure is recorded in the history, and so are operations that violate safety. A run that passes has the same history as without
 * this check.
 */
export class RecoveryCheck implements Monitor {
  private readonly liveness: Liveness;
  private readonly check: WorkloadCheck;
  private readonly events: Op[] = [];
  /** The number of attempts before the check began to repeat operations of the run. */
  private freshAttempts = Number.POSITIVE_INFINITY;
  private hasFinalReads = false;
  private hasServedSinceHealing = false;
  /** The failures in the history since healing, until the first response. */
  private outage: Failures | undefined;

  constructor(liveness: Liveness) {
    this.liveness = liveness;
    this.check = new WorkloadCheck(liveness, {
      onBlindSpot: (text) => liveness.doubts.addBlindSpot(text),
      onViolation: (evidence) => this.fail(evidence),
    });
  }

  onEvent(event: Op): 'stop' | undefined {
    const { process, type, f, node = '' } = event;
    const { state, bound } = this.liveness;
    this.events.push(event);
    if (process === 'nemesis') return f === UNRECOVERED ? 'stop' : undefined;
    if (state.phase !== 'healed') return undefined;
    this.hasServedSinceHealing ||= isAnswer(event);
    if (this.hasServedSinceHealing) return undefined;
    if (type === 'invoke') this.outage ??= { began: bound.reading(), failures: [] };
    if (type === 'invoke' || this.outage === undefined) return undefined;
    this.outage.failures.push({ kind: f, node, error: errorOf(event) });
    return this.endLivelock(f, this.outage);
  }

  async afterFinale(disconnect: () => void): Promise<void> {
    const { state, bound, doubts } = this.liveness;
    if (state.isStuck) return;
    disconnect();
    // The checker `final-state` judges a system that has failed all retries of its final reads.
    if (!bound.isRequired || state.test.spec.workload === COMPARE || state.isDown || doubts.isUndecided)
      return;
    if (!state.baseline.hasSuccesses)
      return this.skip('no operation succeeded that a new client could repeat');
    await this.continueWorkload();
    const { clients } = this.check;
    clients.disconnect();
    if (state.isStuck) return;
    const { events, freshAttempts, hasFinalReads } = this;
    state.continuation = violatingEvents(state, events, clients.attempts, { freshAttempts, hasFinalReads });
  }

  private async continueWorkload(): Promise<void> {
    const { check, liveness } = this;
    const { doubts } = liveness;
    const arrival = new Arrival(liveness, check, [...this.events]);
    await check.clients.freeLocks();
    const operations = await this.requireSample();
    if (operations === undefined) return;
    // Arrival comes first, because a repeated update could confuse its checkers.
    if (!(await arrival.await())) return;
    await this.repeatFinalReads(arrival);
    this.freshAttempts = check.clients.attempts.length;
    if (!(await check.repeatFailures())) return;
    if (operations === 0) return this.skip('the workload generates no further operations');
    await check.reportDoubts();
    [doubts.isChecked, doubts.operations] = [true, operations];
  }

  /** A user's checker may take the last reads for final reads. A finale that changes data cannot be repeated. */
  private async repeatFinalReads(arrival: Arrival): Promise<void> {
    const { state } = this.liveness;
    const { spec, checkers } = state.test;
    if (!state.baseline.kinds.isUserWorkload && checkers.length === 0) return;
    const history = historyOf(this.events);
    if (!finalOperations(history, spec).every((i) => isReadOnly(history.op(i)))) return;
    await state.sleep(spec.settle);
    this.hasFinalReads = (await arrival.readAgain()).every(isSuccess);
  }

  /** Returns the number of operations, or undefined if the check has ended. */
  private async requireSample(): Promise<number | undefined> {
    const share = Math.round(SAMPLE.share * this.liveness.state.baseline.invocations);
    const size = Math.min(SAMPLE.max, Math.max(SAMPLE.min, share));
    const sampled = await this.check.require(size);
    if (sampled === undefined) return undefined;
    const further = await this.check.requireOtherKeys(SAMPLE.max - sampled);
    return further === undefined ? undefined : sampled + further;
  }

  /** A check that cannot be made is a blind spot only for a system that declares progress. */
  private skip(reason: string): void {
    const { bound, doubts } = this.liveness;
    if (bound.declared?.isUnbounded) doubts.addBlindSpot(reason);
  }

  /** Ends the final reads of busy servers that serve nothing, since further retries would take many CPU minutes. */
  private endLivelock(f: string, outage: Failures): 'stop' | undefined {
    const { state, bound, doubts } = this.liveness;
    const { outages } = this.check;
    const hasTriedAll = state.liveNodes.every((live) => outage.failures.some(({ node }) => node === live));
    const load = hasTriedAll ? bound.loadIn(outage) : undefined;
    if (load === undefined) return undefined;
    const what = 'the servers stayed busy and failed every operation after healing';
    const excuse = outages.excuseFor(outage);
    if (excuse !== undefined) {
      doubts.addUndecided(
        `${what}. That is not reported as a livelock, because ${excuse}; to decide, repeat the run without that cause`,
      );
      return 'stop';
    }
    const until = state.world.now();
    const status = bound.isRequired ? bound.statusWhenBusy({ ...outage, until }) : 'pending';
    // The report must wait until this event has been recorded.
    if (status === 'overdue')
      state.world.after(0, () =>
        this.fail(outages.evidenceOf({ kinds: [f] }, outage, until - outage.began.time, load)),
      );
    if (status !== 'undecided') return undefined;
    doubts.addClockExcuse(what);
    return 'stop';
  }

  private fail(evidence: Unrecovered): void {
    const { state, doubts } = this.liveness;
    if (doubts.isChecked || doubts.isUndecided) return;
    doubts.isChecked = true;
    state.report({ f: UNRECOVERED, node: evidence.nodes?.[0], value: evidence });
    state.isStuck = true;
  }
}
