import { FULL, isUnmetCondition } from '../../../../checkers/any-run/progress.ts';
import type { Anomaly } from '../../../../checkers/checker.ts';
import { formatTime, formatValue, list } from '../../../../checkers/history/describe.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import { printable } from '../../../core/text/in-quotes.ts';
import { claimsLinearizability } from '../../../core/world/claims-linearizability.ts';
import type { Invocation } from '../../../core/world/client.ts';
import { SECOND } from '../../../core/world/nanos.ts';
import { errorOf } from './baseline.ts';
import type { Liveness } from './liveness.ts';
import { Prober } from './probes.ts';
import { findSpareKey } from './spare-key.ts';
import { entryAfter, entryOf, type WrittenValues } from './written-values.ts';

/** How long the restored system is left alone before its keys are read again, since it may load or compact data in the background. */
const QUIET_TIME = 30 * SECOND;

/** The updates of registers and sets. In this order, each finds a value to work on. */
const UPDATES = ['write', 'add', 'cas', 'delete'];

/** Something that must work again. */
interface Duty {
  /** Names an attempt, as in "read of the key x". */
  readonly what: string;
  /** Returns the error, if any. */
  readonly attempt: (node: NodeId) => Promise<string | undefined>;
  /** The number of nodes on which it must succeed. */
  readonly nodes: number;
  /** The node that is tried first. */
  readonly first?: NodeId | undefined;
  /** Whether a correct system may fail it. */
  readonly isOptional?: () => boolean;
}

/** Checks that a system works after a procedure that may lose writes, and returns only values that were written. */
export class RestoreCheck {
  readonly anomalies: Omit<Anomaly, 'ops'>[] = [];
  /** The first failure that proves no violation. */
  doubt: string | undefined;
  /** Whether any data survived. It is undefined until all keys have been read. */
  hasData: boolean | undefined;
  private readonly liveness: Liveness;
  private readonly written: WrittenValues;
  private readonly procedure: string;
  private readonly prober: Prober;
  /** The kinds of operation that every node served before the procedure. */
  private readonly servedByAll = new Set<string>();
  /** A read of each key, with the number of nodes that served it before the procedure. */
  private readonly readers = new Map<Invocation, number>();
  /** The entries that reads have returned since the procedure. */
  private readonly seen = new Set<string>();
  /** The distinct results of each read. */
  private readonly results = new Map<Invocation, Map<string, readonly string[]>>();
  /** The entries of indeterminate updates, which may take effect at any time. */
  private readonly indeterminate = new Set<string>();
  /** The entries that each read must return. */
  private readonly expected = new Map<Invocation, readonly string[]>();
  private readonly isLinearizable: boolean;

  constructor(liveness: Liveness, written: WrittenValues, procedure: string) {
    this.liveness = liveness;
    this.written = written;
    this.procedure = procedure;
    this.prober = new Prober(liveness.state);
    this.isLinearizable = claimsLinearizability(liveness.state.test.workloadOptions.guarantees);
  }

  /** Measures what works. Call it just before the procedure. */
  async measure(): Promise<void> {
    const { prober } = this;
    const { liveNodes, baseline } = this.liveness.state;
    for (const [kind] of baseline.served) {
      const probes = await Promise.all(liveNodes.map((node) => prober.probe(node, [kind])));
      if (probes.flat().every(({ error }) => error === undefined)) this.servedByAll.add(kind);
    }
    for (const op of [...this.written.reads.values()]) {
      const results = await Promise.all(liveNodes.map((node) => prober.perform(node, op)));
      const nodes = liveNodes.filter((node, i) => results[i]!.type === 'ok' || this.mustServe(node, op));
      this.readers.set(op, nodes.length);
    }
    const spare = await findSpareKey(prober, this.written, liveNodes);
    if (spare !== undefined) this.readers.set(spare, 1);
    prober.disconnect();
  }

  /** Stops at the first failure. `whenQuiet` is called with the restored data, and again after the updates. */
  async verify(whenQuiet: () => Promise<void>): Promise<void> {
    try {
      // Reads come first, because a write could replace a wrong value.
      if (!(await this.readsAllKeys())) return;
      await this.stayQuiet();
      this.seen.clear();
      if (!this.isLinearizable) this.results.clear();
      if (!(await this.readsAllKeys())) return;
      this.hasData = this.seen.size > 0;
      for (const [op, results] of this.results) {
        // An indeterminate write from before the procedure may have taken effect between two reads.
        if (results.size > 1)
          this.addDoubt(`a ${textOf(op)} had ${results.size} different results without a new write`);
        else this.expected.set(op, [...results.values()][0]!);
      }
      await whenQuiet();
      if (!(await this.keepsUpdates())) return;
      await this.stayQuiet();
      if (!(await this.readsBack())) return;
      await whenQuiet();
      await this.rejectsMismatches();
      await this.servesAllKinds();
    } finally {
      this.prober.disconnect();
    }
  }

  private async stayQuiet(): Promise<void> {
    const { state } = this.liveness;
    this.prober.disconnect();
    await state.sleep(Math.max(QUIET_TIME, state.test.spec.settle));
  }

  private async readsAllKeys(): Promise<boolean> {
    for (const [op, nodes] of this.readers)
      if (!(await this.meets({ what: textOf(op), nodes, attempt: (node) => this.read(node, op) })))
        return false;
    return true;
  }

  /** Tries each kind of update on each key, through each node that must serve it. */
  private async keepsUpdates(): Promise<boolean> {
    const { baseline, liveNodes } = this.liveness.state;
    const kinds = UPDATES.filter((f) => baseline.served.some(([kind]) => kind === f));
    const write = kinds.find((f) => f !== 'delete');
    if (write === undefined) {
      this.addDoubt('no write was tested, because none had succeeded before');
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
    for (const read of this.readers.keys()) {
      const kept = f === 'add' ? (this.expected.get(read) ?? []) : [];
      const onSuccess = (entry: string) => this.expected.set(read, [...kept, entry]);
      if (!(await this.meets(this.updateOf({ ...read, f }, writer, onSuccess)))) return false;
    }
    return this.readsBack();
  }

  private async readsBack(): Promise<boolean> {
    for (const [read, expected] of this.expected) {
      const isDeleted = expected.includes(entryOf(read.key, null));
      const duty: Duty = {
        what: textOf(read),
        nodes: this.readers.get(read)!,
        attempt: (node) => this.read(node, read, expected),
        isOptional: () => !this.isLinearizable || (isDeleted && !this.written.hasEmptyRead),
      };
      if (!(await this.meets(duty))) return false;
    }
    return true;
  }

  /** Sends each node a compare-and-set that expects a value that was never written. */
  private async rejectsMismatches(): Promise<void> {
    const { baseline, liveNodes } = this.liveness.state;
    if (!baseline.services.has('cas')) return;
    for (const { key } of this.readers.keys()) {
      const drawn = this.prober.drawKind(
        'cas',
        (op) => !this.written.entries.has(entryAfter({ ...op, key })),
      );
      if (drawn === undefined) return this.addDoubt('the workload generated no further cas');
      const [, value] = drawn.value as unknown[];
      const op = { ...drawn, key, value: [value, value] };
      for (const node of liveNodes)
        if ((await this.prober.perform(node, op)).type === 'ok')
          return this.fail(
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
      liveNodes.every((node) => this.mustServe(node, target));
    let [isDone, mayReject] = [false, false];
    const send = async (node: NodeId): Promise<string | undefined> => {
      const drawn = this.prober.drawKind(f, (op) => !this.seen.has(entryAfter({ ...op, key })));
      if (drawn === undefined) return void this.addDoubt(`the workload generated no further ${f}`);
      const op = { ...drawn, ...(key !== undefined && { key }) };
      const sent = await this.prober.prepared(node, op);
      const { type, error } = await this.prober.perform(node, sent);
      if (error === FULL) return void this.addDoubt('the system was full');
      if (type === 'ok') return void onSuccess(entryAfter(op));
      if (type === 'info') this.indeterminate.add(entryAfter(op));
      // A system may reject a compare-and-set or a deletion of a missing key, and a stale read leads to a mismatch.
      if (f === 'cas' && isUnmetCondition(type, error))
        mayReject ||= !this.isLinearizable || sent === op || (sent.value as unknown[])[0] === null;
      if (f === 'delete' && type === 'fail')
        mayReject ||= this.doubt !== undefined || this.indeterminate.has(entryAfter(op));
      return errorOf({ error });
    };
    const attempt = async (node: NodeId): Promise<string | undefined> => {
      if (isDone || (isBound && node !== writer)) return undefined;
      const error = await send(node);
      isDone = error === undefined;
      return error;
    };
    return {
      what: textOf(target),
      nodes: isBound ? liveNodes.length : 1,
      first: writer,
      attempt,
      isOptional: () => mayReject,
    };
  }

  private async servesAllKinds(): Promise<void> {
    const { baseline, liveNodes } = this.liveness.state;
    for (const [kind] of baseline.served) {
      const attempt = async (node: NodeId) => (await this.prober.probe(node, [kind]))[0]?.error;
      const nodes = this.servedByAll.has(kind) ? liveNodes.length : 1;
      if (!(await this.meets({ what: kind, nodes, attempt }))) return;
      if (this.prober.exhausted.has(kind)) this.addDoubt(`the workload generated no further ${kind}`);
    }
  }

  private mustServe(node: NodeId, op: Invocation): boolean {
    const { baseline } = this.liveness.state;
    return baseline.services.has(op.f) && baseline.mustServe(node, op.f, baseline.kinds.keysOf(op));
  }

  /** Returns the error of the read, if any. With `expected`, it must return these entries. */
  private async read(
    node: NodeId,
    op: Invocation,
    expected: readonly string[] = [],
  ): Promise<string | undefined> {
    const completion = await this.prober.perform(node, op);
    if (completion.type !== 'ok') return errorOf(completion);
    const { value } = completion;
    const values: unknown[] = value instanceof Set ? [...value] : [value ?? []].flat();
    const entries = values.map((item) => entryOf(op.key, item));
    for (const entry of entries) this.seen.add(entry);
    this.results.set(op, (this.results.get(op) ?? new Map()).set(entries.toSorted().join(), entries));
    if (new Set(entries).size < entries.length) this.addDoubt(`a ${textOf(op)} returned an element twice`);
    const stray = values.find((_, i) => !this.written.entries.has(entries[i]!));
    if (stray !== undefined)
      this.fail(
        'unexpected',
        node,
        `a ${textOf(op)} on ${node} returned ${formatValue(stray)}, which was never written${op.key === undefined ? '' : ' to this key'}`,
      );
    const found = new Set(entries.length > 0 ? entries : [entryOf(op.key, null)]);
    if (expected.every((entry) => found.has(entry))) return undefined;
    // Only a register's value can be replaced by a late update.
    const mayBeReplaced =
      !this.liveness.state.baseline.services.has('add') &&
      [...found].some((entry) => this.indeterminate.has(entry));
    if (mayBeReplaced)
      return void this.addDoubt(`a ${textOf(op)} returned an indeterminate update instead of a later one`);
    if (this.isLinearizable) this.addDoubt(`a ${textOf(op)} on ${node} was stale`);
    return 'the result lacks a write that was acknowledged or read after the procedure';
  }

  /**
   * Makes an attempt on each node, until enough have succeeded or the bound has passed. If a duty concerns only some of the nodes,
   * a lower number proves no violation, because the procedure may have placed the data differently.
   */
  private async meets({ what, attempt, nodes: needed, first, isOptional }: Duty): Promise<boolean> {
    const { state, bound, doubts } = this.liveness;
    const began = bound.reading();
    const all = state.liveNodes.length;
    for (let nodes = state.liveNodes.toSorted((a, b) => Number(b === first) - Number(a === first)); ; ) {
      const until = state.world.now();
      const errors: (string | undefined)[] = [];
      for (const node of nodes) errors.push(await attempt(node));
      nodes = nodes.filter((_, i) => errors[i] !== undefined);
      const served = all - nodes.length;
      if (served > 0 && served >= Math.min(needed, all)) return true;
      const status = bound.statusOf({ began, until }, 'operations');
      const outage = `every ${what}${served > 0 ? ` on ${list(nodes)}` : ''} failed for ${formatTime(until - began.time)}`;
      const last = [...new Set(errors.filter(Boolean))].map((error) => `"${error}"`);
      const text = `${outage}; the last ${last.length > 1 ? 'errors were' : 'error was'} ${list(last)}`;
      const mayHaveMoved = served > 0 && needed < all;
      if ((isOptional?.() || mayHaveMoved) && (status !== 'pending' || this.doubt !== undefined)) {
        this.addDoubt(mayHaveMoved ? `a ${what} succeeded on ${served} instead of ${needed} nodes` : text);
        return true;
      }
      if (status === 'undecided') doubts.addClockExcuse(outage);
      if (status === 'overdue') this.fail('never-recovered', nodes[0]!, text);
      if (status !== 'pending') return false;
      await state.sleep(bound.pauseIn({ began }, SECOND / 2));
    }
  }

  private addDoubt(text: string): void {
    this.doubt ??= printable(`after the procedure ${this.procedure}, ${text}`);
  }

  private fail(kind: 'unexpected' | 'never-recovered', node: NodeId, text: string): void {
    if (this.anomalies.some((anomaly) => anomaly.kind === kind)) return;
    const time = this.liveness.state.world.now();
    this.anomalies.push({
      kind,
      subtype: `after ${this.procedure}`,
      message: printable(`After the procedure ${this.procedure}, ${text}.`),
      observations: [{ node, time, text: `fails the check after the procedure (${kind})` }],
    });
  }
}

function textOf({ f, key }: Invocation): string {
  return key === undefined ? f : `${f} of the key ${formatValue(key)}`;
}
