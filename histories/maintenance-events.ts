/** The events that end a maintenance operation. Their value has the field `operation`, and after a failure also `reason`. */
export const MAINTENANCE_DONE = 'maintenance/done';
export const MAINTENANCE_FAILED = 'maintenance/failed';
