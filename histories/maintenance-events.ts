/** The events with which a maintenance operation ends. Their value has `operation`, and after a failure `reason`. */
export const MAINTENANCE_DONE = 'maintenance/done';
export const MAINTENANCE_FAILED = 'maintenance/failed';
