import type { CycleEdge } from '../graph/path-search.ts';

/**
 * Result of a PRAM check: a cycle for each session that has no valid view, or the reason why the check is
 * undecided.
 */
export type ViewSearch = { readonly cycles: readonly (readonly CycleEdge[])[] } | { readonly reason: string };
