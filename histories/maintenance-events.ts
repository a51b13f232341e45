/** The events that end a maintenance operation. Their value has the field `operation`, and after a failure also `reason`. */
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
