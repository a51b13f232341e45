import { MISSING_KEY } from '../../../../checkers/any-run/missing-keys.ts';
import { describeFailures, MARK_REJECTIONS } from '../../../../checkers/any-run/stuck.ts';
import { type Anomaly, DEFAULT_BUDGET, type Verdict } from '../../../../checkers/checker.ts';
import { runCheckers } from '../../../../checkers/compose.ts';
import { formatTime, formatValue } from '../../../../checkers/history/describe.ts';
import { historyOf } from '../../../../histories/builder.ts';
import type { Op } from '../../../../histories/op.ts';
import type { Unrecovered } from '../../../../histories/stuck-events.ts';
import { keysAfter } from '../../../../workloads/register.ts';
import type { Planned } from '../../../core/generator/generator.ts';
import { printable } from '../../../core/text/in-quotes.ts';
import { SECOND } from '../../../core/world/nanos.ts';
import { Arrival } from './arrival.ts';
import type { Attempt } from './check-clients.ts';
import type { Liveness } from './liveness.ts';
import { describe } from './outages.ts';
import { WorkloadCheck } from './workload-check.ts';
import { textOf, type WrittenValues } from './written-values.ts';

/** How long the restored system is left alone before its keys are read again, since it may load or compact data in the background. */
const QUIET_TIME = 30 * SECOND;

/** The size of the sample on the restored keys, on new registers, after the second pause, and before the procedure. */
const OPERATIONS = { restored: 200, created: 100, late: 40, trial: 24 };

/** One new register could miss a damaged shard. */
const KEYS = { created: 16, trial: 3 };

/** Any other anomaly shows that the restored system lacks a write. Saved findings match by these names. */
const RESTORE_KINDS: ReadonlyMap<string, string> = new Map([
  ...['unexpected', 'thin-air', 'thin-air-read'].map((kind) => [kind, 'unexpected'] as const),
  ...['duplicated', 'false-mismatch'].map((kind) => [kind, kind] as const),
]);

/**
 * Checks a system after a procedure that may lose writes. Its keys must hold values that were written. Then the workload continues as
 * after healing, and all its checkers judge the operations, starting from those values.
 */
export class AfterRestore {
  readonly anomalies: Omit<Anomaly, 'ops'>[] = [];
  /** The first failure that proves no violation. */
  doubt: string | undefined;
  /** Whether any data survived. It is undefined until all keys have been read. */
  hasData: boolean | undefined;
  private readonly liveness: Liveness;
  private readonly written: WrittenValues;
  private readonly procedure: string;
  private readonly check: WorkloadCheck;
  private createsKeys = false;

  constructor(liveness: Liveness, written: WrittenValues, procedure: string) {
    this.liveness = liveness;
    this.written = written;
    this.procedure = procedure;
    this.check = this.newCheck();
  }

  /** Finds out whether the system creates registers. A client may create them during setup, or map several keys to one register. */
  async beforeProcedure(): Promise<void> {
    const { keys } = this.written;
    const [change, used] = [this.onNewKeys(KEYS.trial), new Set(keys)];
    if (change === undefined) return;
    const trial = this.newCheck();
    await trial.workload.send({ count: OPERATIONS.trial, change });
    trial.clients.disconnect();
    const { events } = trial.clients;
    this.written.mayAlias = this.judge(events).some(({ valid }) => valid === false);
    const hasCreated = events.some(({ f, type }) => type === 'ok' && (f === 'write' || f === 'cas'));
    this.createsKeys = hasCreated && !this.written.mayAlias;
    if (!this.createsKeys) for (const key of keys) if (!used.has(key)) keys.delete(key);
  }

  /** Stops at the first failure. `whenQuiet` is called with the restored data, and again after the updates. */
  async verify(whenQuiet: () => Promise<void>): Promise<void> {
    const { check } = this;
    const { events } = check.clients;
    try {
      // Reads come first, because a write could replace a wrong value.
      if (!(await this.readAll())) return;
      await this.stayQuiet();
      events.length = 0;
      if (!(await this.readAll())) return;
      const restored = this.writesBefore(events);
      this.hasData = restored.length > 0;
      await whenQuiet();
      if ((await check.require(OPERATIONS.restored)) === undefined) return;
      const change = this.createsKeys ? this.onNewKeys(KEYS.created) : undefined;
      if (change && (await check.require(OPERATIONS.created, { change })) === undefined) return;
      if (!(await new Arrival(this.liveness, check, restored).await())) return;
      await this.stayQuiet();
      if (!(await this.readAll())) return;
      await whenQuiet();
      if ((await check.require(OPERATIONS.late)) === undefined) return;
      // The doubts may repeat updates, which could confuse the checkers.
      const checked = [...restored, ...events];
      await check.reportDoubts();
      this.report(this.judge(checked));
    } finally {
      check.clients.disconnect();
    }
  }

  private newCheck(): WorkloadCheck {
    return new WorkloadCheck(this.liveness, {
      onBlindSpot: (text) => this.addDoubt(text),
      onViolation: (evidence) => this.failOutage(evidence),
    });
  }

  /** Returns a function that redirects operations to unused registers in turn, or undefined for a set. */
  private onNewKeys(count: number): ((op: Planned) => Planned) | undefined {
    const keys = keysAfter([...this.written.keys], count);
    let turn = 0;
    if (keys.length === 0) return undefined;
    return (op) => {
      const value = op.f === 'cas' ? [null, (op.value as unknown[])[1]] : op.value;
      return { ...op, key: keys[turn++ % count], value };
    };
  }

  private async stayQuiet(): Promise<void> {
    const { state } = this.liveness;
    this.check.clients.disconnect();
    await state.sleep(Math.max(QUIET_TIME, state.test.spec.settle));
  }

  /** Reads every key on every node, and returns whether the check can go on. */
  private async readAll(): Promise<boolean> {
    const { clients, demands } = this.check;
    const first = clients.attempts.length;
    for (const key of [...this.written.keys]) {
      const read = { f: 'read', key, value: null, thread: 0 };
      const attempts: Attempt[] = [];
      for (const [thread, node] of this.liveness.state.liveNodes.entries())
        attempts.push(await clients.send({ ...read, thread }, node));
      const served = attempts.find(({ error }) => error === undefined);
      const missing = attempts.find(({ error }) => MISSING_KEY.test(error ?? ''));
      // Some clients fail the read of a missing key.
      if (served === undefined && missing !== undefined) clients.recordEmptyRead(missing);
      else
        for (const failed of attempts) demands.note(read, failed.node, served ? [failed, served] : [failed]);
      if (!(await this.check.meetDemands())) return false;
    }
    let hasText = false;
    for (const { op, node, completion } of clients.attempts.slice(first))
      for (const value of op.f === 'read' && completion.type === 'ok' ? valuesIn(completion.value) : []) {
        hasText ||= typeof value === 'string';
        const why = this.written.whyUnexpected(op.key, value);
        const read = op.key === undefined ? 'read' : `read of the key ${formatValue(op.key)}`;
        if (why !== undefined)
          this.fail('unexpected', `a ${read} on ${node} returned ${formatValue(value)}, ${why}.`, node);
      }
    if (hasText) this.addDoubt('the client returned text for numbers, which the checkers cannot compare');
    return this.anomalies.length === 0 && !hasText;
  }

  /** Returns an indeterminate update for each value that these reads have returned. It stands for the history before the procedure. */
  private writesBefore(events: readonly Op[]): Op[] {
    const { baseline, test } = this.liveness.state;
    const f = test.workload.name === 'set' ? 'add' : 'write';
    const updates = new Map<string, Op>();
    const known = new Set(events.filter((event) => event.f !== 'read').map(({ value }) => textOf(value)));
    for (const event of events)
      for (const value of event.f === 'read' && event.type === 'ok' ? valuesIn(event.value) : [])
        if (!known.has(textOf(value)))
          updates.set(`${event.key} ${textOf(value)}`, { ...event, f, value, time: 0 });
    return [...updates.values()].flatMap((update) => {
      const process = ++baseline.maxProcess;
      return (['invoke', 'info'] as const).map((type) => ({ ...update, process, type }));
    });
  }

  private judge(events: readonly Op[]): Verdict[] {
    const { workload, workloadOptions } = this.liveness.state.test;
    const checkers = workload.checkers(workloadOptions).filter(({ covers }) => covers?.length !== 0);
    return runCheckers(checkers, historyOf(events), { budget: DEFAULT_BUDGET });
  }

  private report(verdicts: readonly Verdict[]): void {
    const [anomaly] = verdicts.flatMap(({ anomalies }) => anomalies);
    const undecided = verdicts.find(({ valid }) => valid === 'unknown');
    if (anomaly !== undefined)
      this.fail(
        RESTORE_KINDS.get(anomaly.kind) ?? 'lost',
        `the workload continued; updates at 0 s stand for the restored values. ${anomaly.message}`,
      );
    else if (undecided !== undefined)
      this.addDoubt(`${undecided.checker} had no result: ${undecided.reason}`);
  }

  private failOutage(evidence: Unrecovered): void {
    const { operations: kinds, lag, nodes = [], waited } = evidence;
    if (lag === undefined)
      this.fail('never-recovered', `${describeFailures(evidence)} ${MARK_REJECTIONS}`, nodes[0]);
    else this.fail('lost', `${describe({ kinds, lag })} after ${formatTime(waited)}.`);
  }

  private addDoubt(text: string): void {
    this.doubt ??= printable(`after the procedure ${this.procedure}, ${text}`);
  }

  private fail(kind: string, text: string, node = this.liveness.state.liveNodes[0]!): void {
    if (this.anomalies.length > 0) return;
    const time = this.liveness.state.world.now();
    this.anomalies.push({
      kind,
      subtype: `after ${this.procedure}`,
      message: printable(`After the procedure ${this.procedure}, ${text}`),
      observations: [{ node, time, text: `fails the check after the procedure (${kind})` }],
    });
  }
}

function valuesIn(result: unknown): unknown[] {
  return [result ?? []].flat();
}
