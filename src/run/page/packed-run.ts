import { nodesOf, type ResolvedSpec } from '../../core/spec/resolve.ts';
import { PageMaker } from '../../report/html/page.ts';

/** A run in the packed form that a page holds. */
export interface PackedRun {
  readonly title: string;
  readonly packed: Buffer;
}

/** A page that is ready to receive what happens in a run. */
export function pageFor(resolved: ResolvedSpec): PageMaker {
  return new PageMaker(nodesOf(resolved));
}
