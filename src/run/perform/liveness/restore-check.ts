import { FULL, isUnmetCondition } from '../../../../checkers/any-run/progress.ts';
import { formatValue } from '../../../../checkers/history/describe.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Invocation } from '../../../core/world/client.ts';
import { SECOND } from '../../../core/world/nanos.ts';
import { errorOf } from './baseline.ts';
import type { Liveness } from './liveness.ts';
import { Prober } from './probes.ts';
import { type Duty, RestoreDuties, textOf } from './restore-duties.ts';
import { RestoredKeys } from './restored-keys.ts';
import { entryAfter, type WrittenValues } from './written-values.ts';

/** How long the restored system is left alone before its keys are read again, since it may load or compact data in the background. */
const QUIET_TIME = 30 * SECOND;

/** The updates of registers and sets. In this order, each finds a value to work on. */
const UPDATES = ['write', 'add', 'cas', 'delete'];

/** With fewer operations per node, the owners of shards may all succeed by luck. */
const SAMPLE = 8;

/** Checks that a system works after a procedure that may lose writes, and returns only values that were written. */
export class RestoreCheck {
  readonly duties: RestoreDuties;
  /** Whether any data survived. It is undefined until all keys have been read. */
  hasData: boolean | undefined;
  private readonly liveness: Liveness;
  private readonly written: WrittenValues;
  private readonly keys: RestoredKeys;
  private readonly prober: Prober;
  /** The kinds of operation that every node served before the procedure. */
  private readonly servedByAll = new Set<string>();

  constructor(liveness: Liveness, written: WrittenValues, procedure: string) {
    this.liveness = liveness;
    this.written = written;
    this.prober = new Prober(liveness.state);
    this.duties = new RestoreDuties(liveness, this.prober, procedure);
    this.keys = new RestoredKeys(liveness.state, this.prober, written, this.duties);
  }

  /** Measures what works. Call it just before the procedure. */
  async measure(): Promise<void> {
    for (const [kind] of this.liveness.state.baseline.served)
      if (await this.isServedByAll(kind)) this.servedByAll.add(kind);
    await this.keys.measure();
    this.prober.disconnect();
  }

  /** Stops at the first failure. `whenQuiet` is called with the restored data, and again after the updates. */
  async verify(whenQuiet: () => Promise<void>): Promise<void> {
    try {
      // Reads come first, because a write could replace a wrong value.
      if (!(await this.keys.readsAllKeys())) return;
      await this.stayQuiet();
      if (!(await this.keys.readsAgain())) return;
      this.hasData = this.keys.seen.size > 0;
      await whenQuiet();
      if (!(await this.keepsUpdates())) return;
      await this.stayQuiet();
      if (!(await this.keys.readsBack())) return;
      await whenQuiet();
      await this.rejectsMismatches();
      await this.servesAllKinds();
    } finally {
      this.prober.disconnect();
    }
  }

  private async isServedByAll(kind: string): Promise<boolean> {
    const { prober } = this;
    const { liveNodes, baseline } = this.liveness.state;
    if (liveNodes.every((node) => baseline.mustServe(node, kind, []))) return true;
    for (const node of liveNodes) {
      // This gets past mismatches, which a follower may report too.
      if ((await prober.pacer.retry(() => this.attempt(node, kind))) !== undefined) return false;
      for (let i = 0; i < SAMPLE; i++) {
        const op = prober.drawKind(kind);
        if (op !== undefined && (await prober.sendWithRetry(node, op)) !== undefined) return false;
      }
    }
    return true;
  }

  private async stayQuiet(): Promise<void> {
    const { state } = this.liveness;
    this.prober.disconnect();
    await state.sleep(Math.max(QUIET_TIME, state.test.spec.settle));
  }

  /** Tries each kind of update on each key, through each node that must serve it. */
  private async keepsUpdates(): Promise<boolean> {
    const { baseline, liveNodes } = this.liveness.state;
    const kinds = UPDATES.filter((f) => baseline.served.some(([kind]) => kind === f));
    const write = kinds.find((f) => f !== 'delete');
    if (write === undefined) {
      this.duties.addDoubt('no write was tested, because none had succeeded before');
      return true;
    }
    const writers = kinds.some((f) => this.servedByAll.has(f)) ? liveNodes : [undefined];
    for (const writer of writers)
      for (const f of kinds) if (!(await this.keepsUpdate(f, writer))) return false;
    // The remaining checks need data.
    return !kinds.includes('delete') || this.keepsUpdate(write, undefined);
  }

  /** Updates all keys before it reads them back, so that it waits only once for the replicas. */
  private async keepsUpdate(f: string, writer: NodeId | undefined): Promise<boolean> {
    for (const read of this.keys.readers.keys()) {
      const kept = f === 'add' ? (this.keys.expected.get(read) ?? []) : [];
      const onSuccess = (entry: string) => this.keys.expected.set(read, [...kept, entry]);
      if (!(await this.duties.meets(this.updateOf({ ...read, f }, writer, onSuccess)))) return false;
    }
    return this.keys.readsBack();
  }

  /** Sends each node a compare-and-set that expects a value that was never written. */
  private async rejectsMismatches(): Promise<void> {
    const { baseline, liveNodes } = this.liveness.state;
    if (!baseline.services.has('cas')) return;
    for (const { key } of this.keys.readers.keys()) {
      const drawn = this.prober.drawKind(
        'cas',
        (op) => !this.written.entries.has(entryAfter({ ...op, key })),
      );
      if (drawn === undefined) return this.duties.addDoubt('the workload generated no further cas');
      const [, value] = drawn.value as unknown[];
      const op = { ...drawn, key, value: [value, value] };
      for (const node of liveNodes)
        if ((await this.prober.performWithRetry(node, op)).type === 'ok')
          return this.duties.fail(
            'unexpected',
            node,
            `a ${textOf(op)} on ${node} succeeded, although the key never had the expected value ${formatValue(value)}`,
          );
    }
  }

  /** The duty to accept one update of a key. `writer` is tried first, but only has to succeed if every node must serve the key. */
  private updateOf(target: Invocation, writer: NodeId | undefined, onSuccess: (entry: string) => void): Duty {
    const { f, key } = target;
    const { liveNodes } = this.liveness.state;
    const isBound =
      writer !== undefined &&
      this.servedByAll.has(f) &&
      liveNodes.every((node) => this.keys.mustServe(node, target));
    let [isDone, mayReject] = [false, false];
    const send = async (node: NodeId): Promise<string | undefined> => {
      const drawn = this.prober.drawKind(f, (op) => !this.keys.seen.has(entryAfter({ ...op, key })));
      if (drawn === undefined) return void this.duties.addDoubt(`the workload generated no further ${f}`);
      const op = { ...drawn, ...(key !== undefined && { key }) };
      const sent = await this.prober.prepared(node, op);
      const { type, error } = await this.prober.perform(node, sent);
      if (error === FULL) return void this.duties.addDoubt('the system was full');
      if (type === 'ok') return void onSuccess(entryAfter(op));
      if (type === 'info') this.keys.indeterminate.add(entryAfter(op));
      // A system may reject a compare-and-set or a deletion of a missing key, and a stale read leads to a mismatch.
      if (f === 'cas' && isUnmetCondition(type, error))
        mayReject ||= !this.keys.isLinearizable || sent === op || (sent.value as unknown[])[0] === null;
      if (f === 'delete' && type === 'fail')
        mayReject ||= this.duties.doubt !== undefined || this.keys.indeterminate.has(entryAfter(op));
      return errorOf({ error });
    };
    const attempt = async (node: NodeId): Promise<string | undefined> => {
      if (isDone || (isBound && node !== writer)) return undefined;
      const error = await send(node);
      isDone = error === undefined;
      return error;
    };
    return {
      kind: f,
      what: textOf(target),
      nodes: isBound ? liveNodes.length : 1,
      first: writer,
      attempt,
      isOptional: () => mayReject,
    };
  }

  private async attempt(node: NodeId, kind: string): Promise<string | undefined> {
    return (await this.prober.probe(node, [kind]))[0]?.error;
  }

  private async servesAllKinds(): Promise<void> {
    const { baseline, liveNodes } = this.liveness.state;
    for (const [kind] of baseline.served) {
      const attempt = (node: NodeId) => this.attempt(node, kind);
      const nodes = this.servedByAll.has(kind) ? liveNodes.length : 1;
      if (!(await this.duties.meets({ kind, what: kind, nodes, attempt }))) return;
      if (this.prober.exhausted.has(kind)) this.duties.addDoubt(`the workload generated no further ${kind}`);
    }
  }
}
