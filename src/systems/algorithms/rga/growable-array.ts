import type { NodeId } from '../../../core/faults/fault.ts';
import type { OperationBased, Refusal } from '../shared/crdt/operation-based.ts';
import type { Update } from '../shared/crdt/update.ts';
import { isLater, type Timestamp } from '../shared/timestamp.ts';

/** The permanent id of an element. */
type Id = Timestamp;

export type Edit =
  /** Inserts an element after the element `behind`, or at the beginning if that is null. */
  | { readonly kind: 'insert'; readonly behind: Id | null; readonly id: Id; readonly element: unknown }
  | { readonly kind: 'delete'; readonly id: Id };

interface Entry {
  readonly id: Id;
  readonly element: unknown;
  isDeleted: boolean;
}

/** A replicated growable array (Roh et al. 2011, §4.2). */
export class GrowableArray implements OperationBased<Edit> {
  private readonly bugs: ReadonlySet<string>;
  private readonly entries: Entry[] = [];
  /** Lamport clock: the highest time among the known ids. */
  private clock = 0;
  /** The element that was deleted last. */
  private lastDeleted: unknown = null;

  constructor(bugs: ReadonlySet<string>) {
    this.bugs = bugs;
  }

  prepare({ f, value, origin }: Pick<Update, 'f' | 'value' | 'origin'>): Edit | Refusal {
    const visible = this.visible();
    const { at, element } = value as { readonly at: number; readonly element?: unknown };
    if (f === 'insert') {
      const behind = at === 0 || visible.length === 0 ? null : visible[Math.min(at, visible.length) - 1]!.id;
      return { kind: 'insert', behind, id: this.newId(origin), element };
    }
    if (visible.length === 0) return { refused: 'empty' };
    return { kind: 'delete', id: visible[Math.min(at, visible.length - 1)]!.id };
  }

  apply(edit: Edit): void {
    if (edit.kind === 'insert') this.insert(edit);
    else this.delete(edit.id);
  }

  query(): unknown[] {
    return this.visible().map(({ element }) => element);
  }

  answer(edit: Edit): Readonly<Record<string, unknown>> {
    const state = this.query();
    return edit.kind === 'insert' ? { state } : { state, element: this.lastDeleted };
  }

  private newId(origin: NodeId): Id {
    // The bug: two replicas can have the same Lamport time, so the id needs the replica's name.
    return { n: this.clock + 1, writer: this.bugs.has('ids-not-unique') ? '' : origin };
  }

  private insert({ behind, id, element }: Edit & { readonly kind: 'insert' }): void {
    this.clock = Math.max(this.clock, id.n);
    if (this.indexOf(id) >= 0) return;
    let index = behind === null ? 0 : this.indexOf(behind) + 1;
    // Skip the concurrent inserts at this position that have greater ids (Roh et al. 2011, algorithm 8).
    if (!this.bugs.has('siblings-unordered'))
      while (index < this.entries.length && isLater(this.entries[index]!.id, id)) index++;
    this.entries.splice(index, 0, { id, element, isDeleted: false });
  }

  private delete(id: Id): void {
    const index = this.indexOf(id);
    if (index < 0) return;
    const entry = this.entries[index]!;
    entry.isDeleted = true;
    this.lastDeleted = entry.element;
    // The bug: another replica may concurrently insert after this element, and needs its tombstone.
    if (this.bugs.has('tombstones-collected')) this.entries.splice(index, 1);
  }

  private indexOf({ n, writer }: Id): number {
    return this.entries.findIndex(({ id }) => id.n === n && id.writer === writer);
  }

  private visible(): Entry[] {
    return this.entries.filter(({ isDeleted }) => !isDeleted);
  }
}
