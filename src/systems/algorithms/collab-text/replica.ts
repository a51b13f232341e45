import type { NodeId } from '../../../core/faults/fault.ts';
import { applyEdit, type Edit, transform } from './transform.ts';

/** An edit with its id: the author and the author's sequence number. */
export interface NamedEdit {
  readonly author: NodeId;
  readonly number: number;
  readonly edit: Edit;
}

/**
 * The client side of Jupiter (Nichols, Curtis, Dixon and Lamping 1995, §6). The text results from the server's history
 * up to `revision`, followed by the pending local edits. The state is a deterministic function of the calls made, so
 * replaying them restores it.
 */
export class Replica {
  readonly id: NodeId;
  private readonly bugs: ReadonlySet<string>;
  text: readonly unknown[] = [];
  /** The number of edits received from the server's history. */
  revision = 0;
  /** Local edits not yet seen in the server's history. Each is based on the result of the previous one. */
  pending: NamedEdit[] = [];
  /** For each author, the number of edits applied to the text. */
  readonly applied: Record<NodeId, number> = {};

  constructor(id: NodeId, bugs: ReadonlySet<string>) {
    this.id = id;
    this.bugs = bugs;
  }

  /** Applies a local edit immediately and queues it for the server. */
  make(edit: Edit): NamedEdit {
    const number = (this.applied[this.id] ?? 0) + 1;
    const localEdit = { author: this.id, number, edit };
    this.text = applyEdit(this.text, edit);
    this.pending.push(localEdit);
    this.applied[this.id] = number;
    return localEdit;
  }

  /** Applies the next edit of the server's history. */
  receive({ author, number, edit }: NamedEdit): void {
    this.revision++;
    const [first] = this.pending;
    if (first !== undefined && author === this.id && number === first.number) {
      this.pending.shift();
      return;
    }
    let incoming = edit;
    this.pending = this.pending.map((pendingEdit) => {
      const transformed = { ...pendingEdit, edit: transform(pendingEdit.edit, incoming, this.bugs) };
      incoming = transform(incoming, pendingEdit.edit, this.bugs);
      return transformed;
    });
    this.text = applyEdit(this.text, incoming);
    this.applied[author] = Math.max(this.applied[author] ?? 0, number);
  }
}

/** The server side: orders all edits, and transforms each against the edits that its author had not seen. */
export class Server {
  readonly history: NamedEdit[] = [];
  private readonly bugs: ReadonlySet<string>;
  private readonly lastNumberByAuthor = new Map<NodeId, number>();

  constructor(bugs: ReadonlySet<string>) {
    this.bugs = bugs;
  }

  /** Transforms an edit based on `revision`, appends it to the history and returns it. Returns null for a duplicate. */
  order(revision: number, { author, number, edit }: NamedEdit): NamedEdit | null {
    const isDuplicate = number <= (this.lastNumberByAuthor.get(author) ?? 0);
    // The bug: an edit that is retransmitted after a lost response is applied twice.
    if (isDuplicate && !this.bugs.has('no-dedupe')) return null;
    const unseen = this.history.slice(revision);
    const transformed = unseen.reduce((current, other) => transform(current, other.edit, this.bugs), edit);
    const ordered = { author, number, edit: transformed };
    this.append(ordered);
    return ordered;
  }

  append(ordered: NamedEdit): void {
    this.lastNumberByAuthor.set(ordered.author, ordered.number);
    this.history.push(ordered);
  }
}
