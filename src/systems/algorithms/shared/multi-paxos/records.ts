import type { Ballot } from '../synod/ballot.ts';
import type { Accepted } from './messages.ts';
import type { PaxosNode } from './node.ts';

export const FILE = 'log';

/** A record in the file: a promise or an accepted proposal. A later record for a slot replaces an earlier one. */
export type LogRecord =
  | { readonly promised: Ballot }
  /**
   * `known` is the applied slot when this record was written. For every slot up to it, the latest record holds the
   * chosen value.
   */
  | (Accepted & { readonly known: number });

export function recordPromise({ output, promised }: PaxosNode): void {
  output.record({ promised } satisfies LogRecord);
}

export function recordAccepted({ output, applied }: PaxosNode, accepted: Accepted): void {
  output.record({ ...accepted, known: applied } satisfies LogRecord);
}
