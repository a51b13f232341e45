import { formatValue } from '../../../../checkers/history/describe.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import { claimsLinearizability } from '../../../core/world/claims-linearizability.ts';
import type { Completion, Invocation } from '../../../core/world/client.ts';
import { errorOf, patternOf } from './baseline.ts';
import type { Prober } from './probes.ts';
import { type Duty, LACKS_WRITE, type RestoreDuties, textOf } from './restore-duties.ts';
import type { RunState } from './run-state.ts';
import { findSpareKey, readAfter } from './spare-key.ts';
import { entryOf, valueIn, type WrittenValues } from './written-values.ts';

/** Reads the keys of a restored system, and compares them with what was written. */
export class RestoredKeys {
  /** A read of each key, with the number of nodes that served it before the procedure. */
  readonly readers = new Map<Invocation, number>();
  /** The entries that reads have returned since the procedure. */
  readonly seen = new Set<string>();
  /** The distinct results of each read. */
  private readonly results = new Map<Invocation, Map<string, readonly string[]>>();
  /** The entries of indeterminate updates, which may take effect at any time. */
  readonly indeterminate = new Set<string>();
  /** The entries that each read must return. */
  readonly expected = new Map<Invocation, readonly string[]>();
  readonly isLinearizable: boolean;
  /** The error patterns with which the client reports a missing key, if it does not return null. */
  private readonly missingErrors = new Set<string>();
  private failsUnusedKeys = false;
  private readonly state: RunState;
  private readonly prober: Prober;
  private readonly written: WrittenValues;
  private readonly duties: RestoreDuties;

  constructor(state: RunState, prober: Prober, written: WrittenValues, duties: RestoreDuties) {
    this.state = state;
    this.prober = prober;
    this.written = written;
    this.duties = duties;
    this.isLinearizable = claimsLinearizability(state.test.workloadOptions.guarantees);
  }

  /** Measures which nodes serve each key, and how they report a missing key. */
  async measure(): Promise<void> {
    const { liveNodes } = this.state;
    const used = [...this.written.reads.values()];
    const refusals = new Set<string>();
    const served = new Map<NodeId, Invocation>();
    for (const op of used) {
      const results = await this.readEverywhere(op);
      const nodes = liveNodes.filter((_, i) => results[i]!.type === 'ok');
      this.readers.set(
        op,
        liveNodes.filter((node) => nodes.includes(node) || this.mustServe(node, op)).length,
      );
      for (const node of nodes) served.set(node, op);
      if (nodes.length > 0) for (const result of results) refusals.add(patternOf(errorOf(result)));
    }
    const unused = this.written.hasEmptyRead ? undefined : readAfter(used);
    if (unused !== undefined) await this.findMissingErrors(unused, served, refusals);
    const spare = await findSpareKey(this.prober, this.written, used, liveNodes);
    if (spare !== undefined) this.readers.set(spare, 1);
  }

  async readsAllKeys(): Promise<boolean> {
    for (const [op, nodes] of this.readers) {
      const duty: Duty = {
        kind: op.f,
        what: textOf(op),
        nodes,
        attempt: (node) => this.read(node, op),
        isOptional: () => this.failsUnusedKeys && !this.knowsMissingKeys,
      };
      if (!(await this.duties.meets(duty))) return false;
    }
    return true;
  }

  /** Reads all keys a second time. Later reads must return the same results. */
  async readsAgain(): Promise<boolean> {
    this.seen.clear();
    if (!this.isLinearizable) this.results.clear();
    if (!(await this.readsAllKeys())) return false;
    for (const [op, results] of this.results) {
      // An indeterminate write from before the procedure may have taken effect between two reads.
      if (results.size > 1)
        this.duties.addDoubt(`a ${textOf(op)} had ${results.size} different results without a new write`);
      else this.expected.set(op, [...results.values()][0]!);
    }
    return true;
  }

  async readsBack(): Promise<boolean> {
    for (const [read, expected] of this.expected) {
      const isDeleted = expected.includes(entryOf(read.key, null));
      const duty: Duty = {
        kind: read.f,
        what: textOf(read),
        nodes: this.readers.get(read)!,
        attempt: (node) => this.read(node, read, expected),
        isOptional: () => !this.isLinearizable || (isDeleted && !this.knowsMissingKeys),
      };
      if (!(await this.duties.meets(duty))) return false;
    }
    return true;
  }

  mustServe(node: NodeId, op: Invocation): boolean {
    const { baseline } = this.state;
    return baseline.services.has(op.f) && baseline.mustServe(node, op.f, baseline.kinds.keysOf(op));
  }

  /** Returns the error of the read, if any. With `expected`, it must return these entries. */
  private async read(
    node: NodeId,
    op: Invocation,
    expected: readonly string[] = [],
  ): Promise<string | undefined> {
    const completion = await this.prober.perform(node, op);
    const error = completion.type === 'ok' ? undefined : errorOf(completion);
    if (error !== undefined && !this.missingErrors.has(patternOf(error))) return error;
    const value = error === undefined ? completion.value : null;
    const values: unknown[] = value instanceof Set ? [...value] : [value ?? []].flat();
    const entries = values.map((item) => entryOf(op.key, item));
    for (const entry of entries) this.seen.add(entry);
    this.results.set(op, (this.results.get(op) ?? new Map()).set(entries.toSorted().join(), entries));
    if (new Set(entries).size < entries.length)
      this.duties.addDoubt(`a ${textOf(op)} returned an element twice`);
    const stray = values.find((_, i) => !this.written.entries.has(entries[i]!));
    if (stray !== undefined)
      this.duties.fail(
        'unexpected',
        node,
        `a ${textOf(op)} on ${node} returned ${formatValue(stray)}, which was never written${op.key === undefined ? '' : ' to this key'}`,
      );
    const found = new Set(entries.length > 0 ? entries : [entryOf(op.key, null)]);
    const lacking = expected.find((entry) => !found.has(entry));
    if (lacking === undefined) return undefined;
    // Only a register's value can be replaced by a late update.
    const mayBeReplaced =
      !this.state.baseline.services.has('add') && [...found].some((entry) => this.indeterminate.has(entry));
    if (mayBeReplaced)
      return void this.duties.addDoubt(
        `a ${textOf(op)} returned an indeterminate update instead of a later one`,
      );
    // A node that does not own the key may refuse it with the same error.
    if (error !== undefined) return error;
    if (this.isLinearizable) this.duties.addDoubt(`a ${textOf(op)} on ${node} was stale`);
    return `${LACKS_WRITE} of ${valueIn(lacking, op.key)}, which the restored system had acknowledged or returned`;
  }

  /** Whether it is known what a read of a missing key returns. */
  private get knowsMissingKeys(): boolean {
    return this.written.hasEmptyRead || this.missingErrors.size > 0;
  }

  /** An error means that a key is missing if its node serves another key meanwhile, and no node refuses an existing key with it. */
  private async findMissingErrors(
    unused: Invocation,
    served: ReadonlyMap<NodeId, Invocation>,
    refusals: ReadonlySet<string>,
  ): Promise<void> {
    this.failsUnusedKeys = (await this.readEverywhere(unused)).every(({ type }) => type !== 'ok');
    if (!this.failsUnusedKeys) return;
    for (const [node, op] of served) {
      const before = await this.prober.sendWithRetry(node, unused);
      if (before === undefined || before === 'timeout' || refusals.has(patternOf(before))) continue;
      if ((await this.prober.sendWithRetry(node, op)) !== undefined) continue;
      const after = (await this.prober.sendWithRetry(node, unused)) ?? '';
      if (patternOf(after) === patternOf(before)) this.missingErrors.add(patternOf(before));
    }
  }

  private async readEverywhere(op: Invocation): Promise<Completion[]> {
    const results: Completion[] = [];
    for (const node of this.state.liveNodes) results.push(await this.prober.performWithRetry(node, op));
    return results;
  }
}
