/**
 * Logging, including a logger's clock reads, is free: it uses no virtual time and no random numbers, so adding a log line does not
 * change a run. This is the maximum number of consecutive free calls. Without a limit, a program that only logs or polls the clock
 * would never reach its deadline.
 */
export const MAX_FREE_CALLS = 10_000;
