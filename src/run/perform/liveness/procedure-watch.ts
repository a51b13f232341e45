import { blindSpot, blindSpotVerdictFields } from '../../../../checkers/blind-spot.ts';
import type { Verdict } from '../../../../checkers/checker.ts';
import { list } from '../../../../checkers/history/describe.ts';
import {
  MAINTENANCE_DONE,
  MAINTENANCE_FAILED,
  PROCEDURE_DEFERRED,
  PROCEDURE_STEP,
} from '../../../../histories/maintenance-events.ts';
import type { Op } from '../../../../histories/op.ts';
import { HEAL } from '../../../core/controller/interpreter.ts';
import type { Fault, NodeId } from '../../../core/faults/fault.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import { whyNotPermitted } from '../../../core/spec/resolve-procedures.ts';
import { SECOND } from '../../../core/world/nanos.ts';
import type { IntegrityResult, ServerHealth } from '../../../core/world/world.ts';
import { integrityVerdict } from '../integrity.ts';
import type { Monitor } from '../monitor.ts';
import { AfterRestore } from './after-restore.ts';
import type { Liveness } from './liveness.ts';
import { WrittenValues } from './written-values.ts';

/** Reports unfinished procedures. After all other checks, it runs the procedure that may lose writes, and checks the system again. */
export class ProcedureWatch implements Monitor {
  private readonly liveness: Liveness;
  private readonly health: ServerHealth;
  private readonly invocations = new Map<Op['process'], Op>();
  private readonly written = new WrittenValues();
  /** The keys that held data when the latest procedure began, and that no deletion may have reset before it was deferred. */
  private backedUp = new Set<unknown>();
  private readonly filled = new Set<unknown>();
  private check: AfterRestore | undefined;
  private integrity: readonly IntegrityResult[] = [];
  private unfinished: string | undefined;
  private deferred: string | undefined;
  private lastEvent = 0;
  /** The nodes that a stuck procedure has left down, after replacing their data. */
  private readonly erased: NodeId[] = [];

  /** This does not depend on the test's faults, because a snapshot may be resumed with other faults. */
  static isNeeded({ maintenanceRules }: SystemTest): boolean {
    return Object.values(maintenanceRules?.procedures ?? {}).some(Array.isArray);
  }

  constructor(liveness: Liveness, health: ServerHealth) {
    this.liveness = liveness;
    this.health = health;
    liveness.state.onAttempt = (invocation, completion) => this.written.note(invocation, completion);
  }

  /** A user's nemesis may ignore the module's declarations. */
  aroundFault(fault: Fault, inject: () => Promise<unknown>): Promise<unknown> {
    const reason = whyNotPermitted(fault, this.liveness.state.test.maintenanceRules!);
    if (reason !== undefined) throw new Error(reason);
    return inject();
  }

  onEvent(event: Op): 'stop' | undefined {
    const { process, type, f, value, index } = event;
    if (process !== 'nemesis') {
      if (type === 'invoke') this.invocations.set(process, event);
      else this.written.note(this.invocations.get(process)!, event);
      if (this.deferred === undefined) this.noteData(event);
    } else if (f === PROCEDURE_STEP || f === PROCEDURE_DEFERRED || f === MAINTENANCE_DONE) {
      const { operation } = value as { readonly operation: string };
      if (this.unfinished === undefined && this.deferred === undefined) this.backedUp = new Set(this.filled);
      if (f === PROCEDURE_DEFERRED) this.deferred = operation;
      if (f !== MAINTENANCE_DONE) [this.unfinished, this.lastEvent] = [operation, index];
      else if (operation === this.unfinished) this.unfinished = undefined;
    } else if (f === MAINTENANCE_FAILED) {
      this.erased.push(...((value as { readonly erased?: NodeId[] }).erased ?? []));
    } else if (f === HEAL && type !== 'invoke' && this.erased.length > 0) {
      // The final reads would blame the servers for the missing nodes.
      const { state, doubts } = this.liveness;
      if (!state.isStuck && !doubts.isUndecided)
        doubts.addUndecided(`the procedure ${this.unfinished} did not bring back ${list(this.erased)}`);
      return 'stop';
    }
    return undefined;
  }

  private noteData({ f, type, key }: Op): void {
    if (f === 'delete') for (const keys of [this.filled, this.backedUp]) keys.delete(key);
    else if (f !== 'read' && type === 'ok') this.filled.add(key);
  }

  async afterFinale(): Promise<void> {
    const { state, doubts } = this.liveness;
    if (this.deferred === undefined || state.isStuck || state.isDown || state.hasFailed) return;
    if (doubts.isUndecided || doubts.isFull || state.excuses.reason !== undefined) return;
    this.check = new AfterRestore(this.liveness, this.written, this.deferred);
    await this.check.beforeProcedure();
    const hasFinished = await this.health.runDeferred?.();
    // The history receives the last events of the procedure meanwhile.
    await state.sleep(SECOND);
    if (hasFinished) await this.check.verify(() => this.checkIntegrity());
  }

  /** It runs twice, because new writes may either replace damaged data or cause damage. */
  private async checkIntegrity(): Promise<void> {
    if (integrityVerdict(this.integrity).anomalies.length > 0) return;
    this.integrity = [...this.integrity, ...((await this.liveness.state.world.checkIntegrity?.()) ?? [])];
  }

  verdicts(): Verdict[] {
    const { unfinished, deferred } = this;
    if ((unfinished ?? deferred) === undefined) return [];
    // A stuck system has its own verdict.
    if (unfinished !== undefined && this.liveness.state.isStuck) return [];
    const integrity = integrityVerdict(
      this.integrity.map((result) => ({ ...result, name: `${result.name} after ${deferred}` })),
    );
    const { anomalies: found = [], doubt, hasData } = this.check ?? {};
    const anomalies = [
      ...found.map((anomaly) => ({ ...anomaly, ops: [this.lastEvent] })),
      ...integrity.anomalies,
    ];
    const isSkipped = unfinished === deferred && this.check === undefined;
    const why = isSkipped
      ? 'was skipped, because the system was full or had not recovered'
      : 'did not finish';
    const texts =
      unfinished === undefined ? [...new Set(integrity.vacuous)] : [`the procedure ${unfinished} ${why}`];
    if (doubt !== undefined) texts.push(doubt);
    const spots = texts.map((text) => blindSpot('vacuous-check:procedure', text));
    // An early backup is empty, so another run of this procedure can close the gap.
    const gap = `ineffective-fault:maintenance/procedure/${deferred}` as const;
    const loss = `no data survived the procedure ${deferred}`;
    const isUndecided = hasData === false && this.backedUp.size > 0 && anomalies.length === 0;
    if (hasData === false && !isUndecided) spots.push(blindSpot(gap, loss));
    const reason = `${loss}, although writes had been acknowledged before it began. Check that it restores its backup`;
    return [
      {
        checker: 'procedure',
        valid: isUndecided ? 'unknown' : anomalies.length === 0,
        ...(isUndecided && { reason }),
        anomalies,
        counts: {},
        ...blindSpotVerdictFields(spots),
        ...(hasData !== undefined && { possibleGaps: [gap] }),
      },
    ];
  }
}
