import type { Verdict } from '../../../checkers/checker.ts';
import type { NodeId } from '../faults/fault.ts';
import type { Symptom } from '../faults/kinds.ts';

/** An operation that a node still failed at the end of a run. */
export interface Refusal {
  readonly kind: string;
  readonly node: NodeId;
  readonly error: string;
  /** Whether no node has ever served this kind of operation. */
  readonly isNeverServed: boolean;
}

/** A question about a run's recovery that only another run can answer. */
export type OpenQuestion =
  /** Is the system also stuck without the faults that explain this symptom? */
  | { readonly excuse: Symptom }
  /** Can the workload fill the system, which rejects updates with the error `full` after it has accepted at most `stored` of them? */
  | { readonly full: string; readonly stored: number; readonly operations: number }
  /** Does the system also refuse these operations without any fault? If so, `ifNormal` replaces the verdict on recovery. */
  | { readonly refusals: readonly Refusal[]; readonly ifNormal: readonly Verdict[] };

/** The nodes that serve a kind of operation without faults: some node, every node at times, or the very node that each operation is sent to. */
export type Duty = 'some node' | 'every node' | 'every operation';

export type Duties = Readonly<Record<string, Duty>>;

/** How the repetition of a run differs from the run. */
export interface Variation {
  /** The faults that explain these symptoms have no effect. */
  readonly without?: readonly Symptom[];
  /** The recovery check demands these operations, whatever the run has shown before its first fault. */
  readonly duties?: Duties;
  /** The workload cannot fill the system, so that is no excuse for an outage. */
  readonly hasRoom?: true;
  /** The run only shows how the system behaves without faults, so it has no recovery check. */
  readonly isControl?: true;
}
