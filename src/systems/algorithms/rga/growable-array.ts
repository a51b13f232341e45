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

/** A place in the doubly linked list of elements and tombstones. The head of the list has no element. */
interface Link {
  previous?: Link;
  next?: Entry | undefined;
  isDeleted: boolean;
}

interface Entry extends Link {
  readonly id: Id;
  readonly element: unknown;
  previous: Link;
}

/** A replicated growable array (Roh et al. 2011, §4.2). */
export class GrowableArray implements OperationBased<Edit> {
  private readonly bugs: ReadonlySet<string>;
  private readonly head: Link = { isDeleted: false };
  private readonly byId = new Map<string, Entry>();
  /** The entries that are not deleted, in order. Edits need not scan the tombstones, which accumulate. */
  private readonly visible: Entry[] = [];
  /** Lamport clock: the highest time among the known ids. */
  private clock = 0;
  /** The element that was deleted last. */
  private lastDeleted: unknown = null;

  constructor(bugs: ReadonlySet<string>) {
    this.bugs = bugs;
  }

  prepare({ f, value, origin }: Pick<Update, 'f' | 'value' | 'origin'>): Edit | Refusal {
    const { visible } = this;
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
    return this.visible.map(({ element }) => element);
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
    if (this.byId.has(nameOf(id))) return;
    let previous: Link = (behind && this.byId.get(nameOf(behind))) ?? this.head;
    // Skip the concurrent inserts at this position that have greater ids (Roh et al. 2011, algorithm 8).
    if (!this.bugs.has('siblings-unordered'))
      while (previous.next && isLater(previous.next.id, id)) previous = previous.next;
    const entry = { id, element, isDeleted: false, previous, next: previous.next };
    if (previous.next) previous.next.previous = entry;
    previous.next = entry;
    this.byId.set(nameOf(id), entry);
    while (previous.isDeleted) previous = previous.previous!;
    this.visible.splice(this.visible.indexOf(previous as Entry) + 1, 0, entry);
  }

  private delete(id: Id): void {
    const entry = this.byId.get(nameOf(id));
    if (entry === undefined) return;
    if (!entry.isDeleted) this.visible.splice(this.visible.indexOf(entry), 1);
    entry.isDeleted = true;
    this.lastDeleted = entry.element;
    if (!this.bugs.has('tombstones-collected')) return;
    // The bug: another replica may concurrently insert after this element, and needs its tombstone.
    entry.previous.next = entry.next;
    if (entry.next) entry.next.previous = entry.previous;
    this.byId.delete(nameOf(id));
  }
}

function nameOf({ n, writer }: Id): string {
  return `${n} ${writer}`;
}
