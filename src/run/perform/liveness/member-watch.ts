import { NOT_REJOINED } from '../../../../checkers/any-run/outage-excuses.ts';
import { type PendingChange, STUCK_CHANGE, type StuckChange } from '../../../../histories/stuck-events.ts';
import { MODULE_ERROR } from '../../../core/errors/module-error.ts';
import { printable } from '../../../core/text/in-quotes.ts';
import type { ServerHealth } from '../../../core/world/world.ts';
import type { Monitor } from '../monitor.ts';
import type { Liveness } from './liveness.ts';
import type { Reading } from './work-meter.ts';

/** Demands that membership changes and procedures finish once all faults have healed. */
export class MemberWatch implements Monitor {
  private readonly liveness: Liveness;
  private readonly health: ServerHealth;
  /** The number of completed changes, and when it was first seen. */
  private progress: { readonly completed: number; readonly began: Reading } | undefined;

  constructor(liveness: Liveness, health: ServerHealth) {
    this.liveness = liveness;
    this.health = health;
  }

  onReady(): void {
    this.health.watchChanges((change) => this.keepsWaiting(change));
  }

  private keepsWaiting(change: PendingChange): boolean {
    const { completed, isLate, node, procedure, step, response, excuse } = change;
    const { state, bound, doubts } = this.liveness;
    const { world, excuses } = state;
    if (state.hasFailed || (excuses.reason ?? NOT_REJOINED) !== NOT_REJOINED) return !isLate;
    if (this.progress?.completed !== completed) this.progress = { completed, began: bound.reading() };
    const outage = { began: this.progress.began, until: world.now() };
    // A new member is busy while it catches up.
    const load = isLate || bound.lines.showLoop ? bound.loadIn(outage) : undefined;
    const status = load === undefined ? bound.statusOf(outage, 'membership') : bound.statusWhenBusy(outage);
    if (status === 'pending') return true;
    const what = `the ${procedure ? `procedure ${procedure}` : 'membership change'} of ${node} did not get past the step ${step}`;
    if (status === 'undecided') doubts.addClockExcuse(what);
    else if (MODULE_ERROR.test(response)) doubts.addUndecided(`${what}, which has a bug: ${response}`);
    else if (excuse !== undefined) doubts.addUndecided(`${what}, but ${excuse}`);
    else {
      const value: StuckChange = {
        ...(procedure && { procedure }),
        step,
        response: printable(response),
        waited: outage.until - outage.began.time,
        ...(load !== undefined && { load }),
        lines: bound.lines.of(state.liveServers),
      };
      state.isStuck = true;
      world.after(0, () => state.report({ f: STUCK_CHANGE, node, value }));
    }
    return false;
  }
}
