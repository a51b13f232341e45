/** The event of the history for a database that let a transaction wait for another one, which real ones do only for the same rows. */
export const TOOK_TURNS = 'database/turns';

/** The event for two such transactions that might have conflicted; its value names a `table`. */
export const KEPT_APART = 'database/kept-apart';
