/** The events that end a maintenance operation. Their value has the field `operation`, and after a failure also `reason`, and `erased` if a procedure leaves such nodes down. A procedure that `mayBeAbandoned` may be done with `abandonedAt`, its failed step. */
export const MAINTENANCE_DONE = 'maintenance/done';
export const MAINTENANCE_FAILED = 'maintenance/failed';

/** The event for a node that starts in another version than before. Its value is a `VersionChange`. */
export const VERSION_CHANGED = 'maintenance/version';

export interface VersionChange {
  readonly version: string;
  /** Set if both versions have the same code for this node. */
  readonly isUnchanged?: true;
}

/** The event for a node that has become ready after a change of its version. */
export const VERSION_READY = 'maintenance/ready';

/** The `operation` of a failure event: a node starts in its former version, because it did not stop cleanly. */
export const VERSION_KEPT = 'change of version';

/** The `operation` in the events of an upgrade's final step, which runs as a procedure. */
export const FINAL_STEP = 'upgrade.finalize';

/** The event with which a step of a procedure begins. Its value is a `ProcedureStep`. */
export const PROCEDURE_STEP = 'maintenance/step';

export interface ProcedureStep {
  readonly operation: string;
  readonly step: string;
  /** Set if the step discards the node's durable state. */
  readonly replacesData?: true;
  /** Set if the step follows the final reads, and may lose writes. */
  readonly losesWrites?: true;
}

/** The event for a procedure whose remaining steps follow the final reads. Its value has the field `operation`. */
export const PROCEDURE_DEFERRED = 'maintenance/deferred';

/** Whether an event of the nemesis gives a node other data, or other code that must interpret its data. */
export function changesStoredData({ f, value }: { readonly f: string; readonly value?: unknown }): boolean {
  return (
    f === VERSION_CHANGED || (f === PROCEDURE_STEP && (value as ProcedureStep | null)?.replacesData === true)
  );
}
