/**
 * History event: a simulated database made one transaction wait for another. A real database would do so only if
 * they touched the same rows.
 */
export const TOOK_TURNS = 'database/turns';

/** History event: two transactions that ran serially might have conflicted. The value names the `table`. */
export const SERIALIZED_EVENT = 'database/kept-apart';
