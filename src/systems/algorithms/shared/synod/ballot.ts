import type { NodeId } from '../../../../core/faults/fault.ts';

/** A ballot number. It includes the proposer's name, which makes it unique (Lamport 1998, §2.1, B1). */
export interface Ballot {
  readonly round: number;
  readonly node: NodeId;
}

/** Lower than every real ballot. */
export const NO_BALLOT: Ballot = { round: 0, node: '' };

export function isAbove(a: Ballot, b: Ballot): boolean {
  return a.round !== b.round ? a.round > b.round : a.node > b.node;
}

export function isSame(a: Ballot, b: Ballot): boolean {
  return a.round === b.round && a.node === b.node;
}

export function higher(a: Ballot, b: Ballot): Ballot {
  return isAbove(b, a) ? b : a;
}
