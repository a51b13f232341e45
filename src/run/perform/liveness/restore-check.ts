import { FULL } from '../../../../checkers/any-run/progress.ts';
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
import { entryOf, type WrittenValues } from './written-values.ts';

/** How long the restored system is left alone before its keys are read again, since it may load or compact data in the background. */
const QUIET_TIME = 30 * SECOND;

/** Something that must work again. */
interface Duty {
  /** Names an attempt, as in "read of the key x". */
  readonly what: string;
  /** Returns the error, if any. */
  readonly attempt: (node: NodeId) => Promise<string | undefined>;
  /** The number of nodes on which it must succeed. */
  readonly nodes: number;
  /** Whether a correct system may fail it. */
  readonly isOptional?: boolean;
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
  private readonly results = new Map<Invocation, Set<string>>();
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
    prober.disconnect();
  }

  /** Returns whether the system serves again. */
  async verify(): Promise<boolean> {
    try {
      // Reads come first, because a write could replace a wrong value.
      if (!(await this.readsAllKeys())) return false;
      this.prober.disconnect();
      await this.liveness.state.sleep(QUIET_TIME);
      this.seen.clear();
      if (!this.isLinearizable) this.results.clear();
      if (!(await this.readsAllKeys())) return false;
      this.hasData = this.seen.size > 0;
      // An indeterminate write from before the procedure may have taken effect between two reads.
      for (const [op, { size }] of this.results)
        if (size > 1) this.addDoubt(`a ${textOf(op)} had ${size} different results without a new write`);
      for (const [read, readers] of this.readers) if (!(await this.keepsWrite(read, readers))) return false;
      return await this.servesAllKinds();
    } finally {
      this.prober.disconnect();
    }
  }

  private async readsAllKeys(): Promise<boolean> {
    for (const [op, nodes] of this.readers)
      if (!(await this.meets({ what: textOf(op), nodes, attempt: (node) => this.read(node, op) })))
        return false;
    return true;
  }

  /** Writes a new value to the key of `read` through one node, and expects it on the others. */
  private async keepsWrite(read: Invocation, readers: number): Promise<boolean> {
    const { baseline, liveNodes } = this.liveness.state;
    const { key } = read;
    const [f] = baseline.served.find(([kind]) => kind === 'write' || kind === 'add') ?? [];
    if (f === undefined) return true;
    // An indeterminate attempt may take effect last.
    const expected = new Set<string>();
    let isAcknowledged = false;
    const write = async (node: NodeId): Promise<string | undefined> => {
      const drawn = this.prober.drawKind(f, ({ value }) => !this.seen.has(entryOf(key, value)));
      if (drawn === undefined) return void this.addDoubt('the workload had no new value to write');
      const completion = await this.prober.perform(node, { ...drawn, ...(key !== undefined && { key }) });
      if (completion.error === FULL) return void this.addDoubt('the system was full');
      if (completion.type !== 'fail') expected.add(entryOf(key, drawn.value));
      isAcknowledged ||= completion.type === 'ok';
      return completion.type === 'ok' ? undefined : errorOf(completion);
    };
    const what = textOf({ ...read, f });
    const once = async (node: NodeId) => (isAcknowledged ? undefined : write(node));
    if (!(await this.meets({ what, nodes: 1, attempt: once }))) return false;
    const readBack: Duty = {
      what: textOf(read),
      nodes: readers,
      attempt: (node) => this.read(node, read, expected),
      isOptional: !this.isLinearizable,
    };
    if (isAcknowledged && !(await this.meets(readBack))) return false;
    const needsAll =
      this.servedByAll.has(f) && liveNodes.every((node) => this.mustServe(node, { ...read, f }));
    return !needsAll || this.meets({ what, nodes: liveNodes.length, attempt: write });
  }

  private async servesAllKinds(): Promise<boolean> {
    const { baseline, liveNodes } = this.liveness.state;
    for (const [kind] of baseline.served) {
      const attempt = async (node: NodeId) => (await this.prober.probe(node, [kind]))[0]?.error;
      const nodes = this.servedByAll.has(kind) ? liveNodes.length : 1;
      if (!(await this.meets({ what: kind, nodes, attempt }))) return false;
    }
    return true;
  }

  private mustServe(node: NodeId, op: Invocation): boolean {
    const { baseline } = this.liveness.state;
    return baseline.services.has(op.f) && baseline.mustServe(node, op.f, baseline.kinds.keysOf(op));
  }

  /** Returns the error of the read, if any. With `expected`, it must return one of these entries. */
  private async read(
    node: NodeId,
    op: Invocation,
    expected?: ReadonlySet<string>,
  ): Promise<string | undefined> {
    const completion = await this.prober.perform(node, op);
    if (completion.type !== 'ok') return errorOf(completion);
    const { value } = completion;
    const values: unknown[] = value instanceof Set ? [...value] : [value ?? []].flat();
    const entries = values.map((item) => entryOf(op.key, item));
    for (const entry of entries) this.seen.add(entry);
    this.results.set(op, (this.results.get(op) ?? new Set<string>()).add(entries.toSorted().join()));
    const stray = values.find((_, i) => !this.written.entries.has(entries[i]!));
    if (stray !== undefined)
      this.fail(
        'unexpected',
        node,
        `a ${textOf(op)} on ${node} returned ${formatValue(stray)}, which was never written`,
      );
    const isCurrent = expected === undefined || entries.some((entry) => expected.has(entry));
    return isCurrent ? undefined : 'the result lacks a write that was acknowledged after the procedure';
  }

  /**
   * Makes an attempt on each node, until enough have succeeded or the bound has passed. If a duty concerns only some of the nodes,
   * a lower number proves no violation, because the procedure may have placed the data differently.
   */
  private async meets({ what, attempt, nodes: needed, isOptional }: Duty): Promise<boolean> {
    const { state, bound, doubts } = this.liveness;
    const began = bound.reading();
    const all = state.liveNodes.length;
    for (let nodes = state.liveNodes; ; ) {
      const until = state.world.now();
      const errors: (string | undefined)[] = [];
      for (const node of nodes) errors.push(await attempt(node));
      nodes = nodes.filter((_, i) => errors[i] !== undefined);
      const served = all - nodes.length;
      if (served > 0 && served >= Math.min(needed, all)) return true;
      const status = bound.statusOf({ began, until }, 'operations');
      const outage = `every ${what}${served > 0 ? ` on ${list(nodes)}` : ''} failed for ${formatTime(until - began.time)}`;
      const text = `${outage}; the last error was "${errors.findLast(Boolean)}"`;
      const mayHaveMoved = served > 0 && needed < all;
      if ((isOptional || mayHaveMoved) && (status !== 'pending' || this.doubt !== undefined)) {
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
