import { blindSpot, blindSpotVerdictFields } from '../../../../checkers/blind-spot.ts';
import type { Anomaly, Verdict } from '../../../../checkers/checker.ts';
import { formatTime, formatValue, list } from '../../../../checkers/history/describe.ts';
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
import { printable } from '../../../core/text/in-quotes.ts';
import type { Completion, Invocation } from '../../../core/world/client.ts';
import { SECOND } from '../../../core/world/nanos.ts';
import type { IntegrityResult, ServerHealth } from '../../../core/world/world.ts';
import { integrityVerdict } from '../integrity.ts';
import type { Monitor } from '../monitor.ts';
import { errorOf } from './baseline.ts';
import type { Liveness } from './liveness.ts';
import { Prober } from './probes.ts';

/**
 * Reports unfinished procedures, and runs the procedure that may lose writes after all other checks. The system must then return only
 * values that were written, serve each kind of operation, and pass its integrity checks.
 */
export class ProcedureWatch implements Monitor {
  private readonly liveness: Liveness;
  private readonly health: ServerHealth;
  private readonly invocations = new Map<Op['process'], Op>();
  /** The values of each key that may have been written. */
  private readonly written = new Set<string>();
  /** A successful read of each key. */
  private readonly reads = new Map<unknown, Invocation>();
  private readonly anomalies: Anomaly[] = [];
  private integrity: readonly IntegrityResult[] = [];
  private unfinished: string | undefined;
  private deferred: string | undefined;
  private lastEvent = 0;
  /** The nodes that a stuck procedure has left down, after replacing their data. */
  private readonly erased: NodeId[] = [];
  /** The kinds of operation that every node served just before the deferred procedure. */
  private readonly servedByAll = new Set<string>();
  /** The number of nodes that served each of the `reads` at that time. */
  private readonly readers = new Map<Invocation, number>();
  /** Set if fewer nodes serve a key than before. */
  private lostReplica: string | undefined;
  private valuesRead = 0;
  private isEmpty = false;

  /** This does not depend on the test's faults, because a snapshot may be resumed with other faults. */
  static isNeeded({ maintenanceRules }: SystemTest): boolean {
    return Object.values(maintenanceRules?.procedures ?? {}).some(Array.isArray);
  }

  constructor(liveness: Liveness, health: ServerHealth) {
    this.liveness = liveness;
    this.health = health;
    liveness.state.onProbe = (op, completion) => this.noteOperation(op, completion);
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
      else this.noteOperation(this.invocations.get(process)!, { type });
    } else if (f === PROCEDURE_STEP || f === PROCEDURE_DEFERRED || f === MAINTENANCE_DONE) {
      const { operation } = value as { readonly operation: string };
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

  async afterFinale(): Promise<void> {
    const { state, doubts } = this.liveness;
    if (this.deferred === undefined || state.isStuck || state.isDown || state.hasFailed) return;
    if (doubts.isUndecided || doubts.isFull || state.excuses.reason !== undefined) return;
    const prober = new Prober(state);
    for (const [kind] of state.baseline.served) {
      const probes = await Promise.all(state.liveNodes.map((node) => prober.probe(node, [kind])));
      if (probes.flat().every(({ error }) => error === undefined)) this.servedByAll.add(kind);
    }
    for (const op of [...this.reads.values()]) this.readers.set(op, await this.countReaders(prober, op));
    prober.disconnect();
    const hasFinished = await this.health.runDeferred?.();
    // The history receives the last events of the procedure meanwhile.
    await state.sleep(SECOND);
    if (!hasFinished) return;
    const serves = await this.serves(prober);
    prober.disconnect();
    this.isEmpty = serves && this.valuesRead === 0;
    if (serves) this.integrity = (await state.world.checkIntegrity?.()) ?? [];
  }

  verdicts(): Verdict[] {
    const { unfinished, deferred } = this;
    if ((unfinished ?? deferred) === undefined) return [];
    // A stuck system has its own verdict.
    if (unfinished !== undefined && this.liveness.state.isStuck) return [];
    const integrity = integrityVerdict(
      this.integrity.map((result) => ({ ...result, name: `${result.name} after ${deferred}` })),
    );
    const anomalies = [...this.anomalies, ...integrity.anomalies];
    const texts =
      unfinished === undefined ? [...integrity.vacuous] : [`the procedure ${unfinished} did not finish`];
    if (this.lostReplica !== undefined) texts.push(this.lostReplica);
    const spots = texts.map((text) => blindSpot('vacuous-check:procedure', text));
    // An early backup is empty, so another run of this procedure can close the gap.
    const gap = `ineffective-fault:maintenance/procedure/${deferred}` as const;
    if (this.isEmpty)
      spots.push(blindSpot(gap, `no data survived the procedure ${deferred}, so no value was checked`));
    return [
      {
        checker: 'procedure',
        valid: anomalies.length === 0,
        anomalies,
        counts: {},
        ...blindSpotVerdictFields(spots),
        ...((this.isEmpty || this.valuesRead > 0) && { possibleGaps: [gap] }),
      },
    ];
  }

  private noteOperation(
    { f, key, value }: Pick<Op, 'f' | 'key' | 'value'>,
    { type }: Pick<Completion, 'type'>,
  ): void {
    if (f === 'read' && type === 'ok') this.reads.set(key, { f, value, ...(key !== undefined && { key }) });
    if (f !== 'read' && type !== 'fail')
      this.written.add(entryOf(key, f === 'cas' && Array.isArray(value) ? value[1] : value));
  }

  private async countReaders(prober: Prober, op: Invocation): Promise<number> {
    const { liveNodes, baseline } = this.liveness.state;
    const results = await Promise.all(liveNodes.map((node) => prober.perform(node, op)));
    const isRequired = (node: NodeId): boolean =>
      baseline.services.has('read') && baseline.mustServe(node, 'read', baseline.kinds.keysOf(op));
    return liveNodes.filter((node, i) => results[i]!.type === 'ok' || isRequired(node)).length;
  }

  /** Reads come first, because a write could replace a wrong value. */
  private async serves(prober: Prober): Promise<boolean> {
    const servesKind = (kind: string): Promise<boolean> =>
      this.succeeds(
        kind,
        async (node) => (await prober.probe(node, [kind]))[0]?.error,
        this.servedByAll.has(kind) ? this.liveness.state.liveNodes.length : 1,
      );
    for (const [op, count] of this.readers)
      if (!(await this.succeeds(readText(op), (node) => this.read(prober, node, op), count))) return false;
    for (const [kind] of this.liveness.state.baseline.served) if (!(await servesKind(kind))) return false;
    return true;
  }

  /** Returns the error of the read, if any. */
  private async read(prober: Prober, node: NodeId, op: Invocation): Promise<string | undefined> {
    const completion = await prober.perform(node, op);
    if (completion.type !== 'ok') return errorOf(completion);
    const { value } = completion;
    const values: unknown[] = value instanceof Set ? [...value] : [value ?? []].flat();
    this.valuesRead += values.length;
    const stray = values.find((item) => !this.written.has(entryOf(op.key, item)));
    if (stray !== undefined)
      this.fail(
        'unexpected',
        `a ${readText(op)} on ${node} returned ${formatValue(stray)}, which was never written`,
      );
    return undefined;
  }

  /**
   * Makes an attempt on each node, until as many have succeeded as `before`, or the bound has passed. If that was only some of the
   * nodes, a lower number is a blind spot, because the procedure may have placed the data differently.
   */
  private async succeeds(
    kind: string,
    attempt: (node: NodeId) => Promise<string | undefined>,
    before: number,
  ): Promise<boolean> {
    const { state, bound, doubts } = this.liveness;
    const began = bound.reading();
    const all = state.liveNodes.length;
    for (let nodes = state.liveNodes; ; ) {
      const until = state.world.now();
      const errors: (string | undefined)[] = [];
      for (const node of nodes) errors.push(await attempt(node));
      nodes = nodes.filter((_, i) => errors[i] !== undefined);
      const served = all - nodes.length;
      const isPartial = served > 0;
      if (isPartial && served >= Math.min(before, all)) return true;
      const status = bound.statusOf({ began, until }, 'operations');
      if (isPartial && before < all && (status !== 'pending' || this.lostReplica !== undefined)) {
        this.lostReplica ??= printable(
          `after the procedure ${this.deferred}, a ${kind} succeeded on ${served} instead of ${before} nodes`,
        );
        return true;
      }
      const what = `every ${kind}${isPartial ? ` on ${list(nodes)}` : ''} failed for ${formatTime(until - began.time)}`;
      if (status === 'undecided') doubts.addClockExcuse(what);
      if (status === 'overdue')
        this.fail('never-recovered', `${what}; the last error was "${errors.findLast(Boolean)}"`);
      if (status !== 'pending') return false;
      await state.sleep(bound.pauseIn({ began }, SECOND / 2));
    }
  }

  private fail(kind: 'unexpected' | 'never-recovered', text: string): void {
    const message = printable(`After the procedure ${this.deferred}, ${text}.`);
    if (!this.anomalies.some((anomaly) => anomaly.kind === kind))
      this.anomalies.push({ kind, subtype: `after ${this.deferred}`, message, ops: [this.lastEvent] });
  }
}

function readText({ key }: Invocation): string {
  return key === undefined ? 'read' : `read of the key ${formatValue(key)}`;
}

/** A read of `"5"` matches a write of `5`. */
function entryOf(key: unknown, value: unknown): string {
  return `${key} ${typeof value === 'object' ? formatValue(value) : value}`;
}
