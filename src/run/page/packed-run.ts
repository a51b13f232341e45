import { nodesOf, type ResolvedSpec } from '../../core/spec/resolve.ts';
import { PageMaker } from '../../report/html/page.ts';

/** A run in the packed form that a page holds. */
export interface PackedRun {
  readonly title: string;
  readonly packed: Buffer;
}

/** Creates an empty page for a run's events. */
export function pageFor(resolved: ResolvedSpec): PageMaker {
  return new PageMaker(nodesOf(resolved));
}
