import type { ProgressExcuse } from '../../../../checkers/any-run/progress.ts';
import { blindSpot, blindSpotVerdictFields } from '../../../../checkers/blind-spot.ts';
import { DEFAULT_BUDGET, type Verdict } from '../../../../checkers/checker.ts';
import { list } from '../../../../checkers/history/describe.ts';
import type { History } from '../../../../histories/history.ts';
import type { Op } from '../../../../histories/op.ts';
import { HEAL } from '../../../core/controller/interpreter.ts';
import type { OpenQuestion, Refusal } from '../../../core/spec/variation.ts';
import { printable } from '../../../core/text/in-quotes.ts';
import { isSimulated } from '../../../core/world/world.ts';
import { RECOVERY } from '../../judging/continuation.ts';
import { progressChecker, type UnjudgedRun } from '../../judging/judge.ts';
import { mayConvergeLater } from '../../judging/late-replicas.ts';
import type { Monitor } from '../monitor.ts';
import type { RecoveryBound } from './recovery-bound.ts';
import type { RunState } from './run-state.ts';

/** Collects what the liveness monitors could not decide, and builds their verdict. Their violations are in the history instead. */
export class Doubts implements Monitor {
  /** Whether the recovery check has reached a result. */
  isChecked = false;
  /** The number of operations that it has required, if it has passed. */
  operations = 0;
  /** Whether it has found the system full. */
  isFull = false;
  /** The error of the first update that was excused because the system may be full. */
  fullError: string | undefined;
  /** The failures that are right only if the system has the same failures without faults. */
  readonly refusals: Refusal[] = [];
  private readonly state: RunState;
  private readonly bound: RecoveryBound;
  private readonly blindSpots = new Set<string>();
  private reason: string | undefined;
  /** Whether the run must be repeated without its clock jumps. */
  dependsOnClocks = false;

  constructor(state: RunState, bound: RecoveryBound) {
    this.state = state;
    this.bound = bound;
  }

  /** Whether the run has ended with an outage that may be a violation. */
  get isUndecided(): boolean {
    return this.reason !== undefined;
  }

  /** Whether the system may be full. In real time, no further run can test that, so overwrites that fail after a fault have no excuse. */
  get mayBeFull(): boolean {
    const { variation, test, world, hadFaults } = this.state;
    return !variation.hasRoom && (isSimulated(world.kind) || !hadFaults || test.workload.name !== 'register');
  }

  /** Records why a pass does not show that the system recovers. */
  addBlindSpot(doubt: string): void {
    this.blindSpots.add(doubt);
  }

  /** Makes the run `unknown`. */
  addUndecided(reason: string): void {
    this.reason ??= reason;
  }

  /** Records an outage that a clock jump may explain. If it is not `final`, the run goes on and may still recover. */
  addClockExcuse(outage: string, isFinal = true): void {
    const doubt = `${outage}, but ${this.bound.clockExcuse}`;
    this.dependsOnClocks = true;
    if (isFinal) this.addUndecided(`${doubt}; to decide, use smaller clock jumps`);
    else this.addBlindSpot(doubt);
  }

  onEvent({ process, f, error }: Op): void {
    if (process === 'nemesis' && f === HEAL && error !== undefined && this.state.test.mustRecover)
      this.addUndecided(`the faults could not be healed: ${error}`);
  }

  verdicts(): Verdict[] {
    const refusals = this.refusals
      .slice(0, 1)
      .map(
        ({ kind, node, error }) =>
          `the operation ${kind} still failed on ${node} with "${error}", and too few operations preceded the first fault to know whether that is normal`,
      );
    return this.verdictWith([...this.blindSpots, ...refusals]);
  }

  results(history: History): Partial<UnjudgedRun> {
    const { test, excuses, isStuck, isDown, hasCrashed } = this.state;
    if (isStuck || isDown || hasCrashed) return {};
    const mayExcuse = excuses.hadDiskErrors || excuses.clockSkew > 0;
    const [progress] = mayExcuse ? progressChecker(test) : [];
    const excuse = progress?.check(history, { budget: DEFAULT_BUDGET }).details?.excuse as
      | ProgressExcuse
      | undefined;
    const questions: OpenQuestion[] = [];
    if (this.fullError !== undefined) {
      const { stored, invocations, checked } = this.state.baseline;
      questions.push({ full: this.fullError, stored, operations: invocations + checked });
    }
    if (this.refusals.length > 0)
      questions.push({ refusals: this.refusals, ifNormal: this.verdictWith([...this.blindSpots]) });
    if (this.dependsOnClocks || excuse === 'late-timers' || mayConvergeLater(test.spec, history))
      questions.push({ excuse: 'late-timers' });
    // A restart also ends an outage that has nothing to do with the disk.
    else if (this.bound.restarts.nodes.size > 0 || excuse === 'disk-errors')
      questions.push({ excuse: 'disk-errors' });
    return questions.length === 0 ? {} : { questions };
  }

  private verdictWith(doubts: readonly string[]): Verdict[] {
    const { reason, isChecked, operations } = this;
    const { property, declared, restarts } = this.bound;
    const hasDoubts = doubts.length > 0 || reason !== undefined;
    if (!isChecked && !hasDoubts && restarts.nodes.size === 0) return [];
    const spots = doubts.map((doubt) =>
      blindSpot(`unchecked-guarantee:${property}`, printable(`recovery was not verified: ${doubt}`)),
    );
    const note = `Momus restarted ${list([...restarts.nodes])}, which still failed after the disk errors had ended`;
    return [
      {
        checker: RECOVERY,
        property: 'liveness',
        valid: reason === undefined ? true : 'unknown',
        ...(reason !== undefined && { reason: printable(reason) }),
        anomalies: [],
        counts: {},
        ...(operations > 0 && { compared: { count: operations, unit: 'operation' } }),
        ...blindSpotVerdictFields(spots),
        ...(restarts.nodes.size > 0 && { notes: [note] }),
        ...(declared && (isChecked || hasDoubts) && { guarantees: { [property]: !hasDoubts } }),
      },
    ];
  }
}
