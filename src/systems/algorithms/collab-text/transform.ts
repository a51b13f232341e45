import type { NodeId } from '../../../core/faults/fault.ts';

/** An edit. `at` is a position in the text that the author saw. */
export type Edit =
  | { readonly kind: 'insert'; readonly at: number; readonly element: unknown; readonly author: NodeId }
  | { readonly kind: 'delete'; readonly at: number }
  /** A no-op: the result of transforming a deletion against a deletion of the same element. */
  | { readonly kind: 'nothing' };

/**
 * Transforms `edit` so that it applies after `other`, a concurrent edit of the same text. For example, "delete at 3"
 * becomes "delete at 4" after "insert at 0". Replicas converge because `edit` then `transform(other, edit)` has the
 * same result as `other` then `transform(edit, other)` (Ellis and Gibbs 1989, §4; the first transformation property).
 */
export function transform(edit: Edit, other: Edit, bugs: ReadonlySet<string>): Edit {
  if (edit.kind === 'nothing' || other.kind === 'nothing') return edit;
  if (other.kind === 'insert') {
    const isBefore = edit.kind === 'insert' ? goesFirst(edit, other, bugs) : edit.at < other.at;
    return isBefore ? edit : { ...edit, at: edit.at + 1 };
  }
  if (edit.at < other.at) return edit;
  if (edit.at > other.at) return { ...edit, at: edit.at - 1 };
  return edit.kind === 'delete' ? { kind: 'nothing' } : edit;
}

type Insert = Edit & { readonly kind: 'insert' };

/** Orders two inserts by position, and then by author, so that both sides break a tie the same way. */
function goesFirst(edit: Insert, other: Insert, bugs: ReadonlySet<string>): boolean {
  if (edit.at !== other.at) return edit.at < other.at;
  // The bug: each side puts its own insert first.
  return bugs.has('insert-ties') || edit.author < other.author;
}

/** Returns the result of applying `edit` to `text`. */
export function applyEdit(text: readonly unknown[], edit: Edit): readonly unknown[] {
  if (edit.kind === 'nothing') return text;
  if (edit.kind === 'insert') return [...text.slice(0, edit.at), edit.element, ...text.slice(edit.at)];
  return [...text.slice(0, edit.at), ...text.slice(edit.at + 1)];
}
