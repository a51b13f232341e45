/**
 * The maximum number of consecutive free calls. Logging, including a logger's clock reads, uses no virtual time and no random numbers, so adding
 * a log line does not change a run. The limit ensures that a program that only logs or reads the clock still reaches its deadline.
 */
export const FREE_LOOKS = 10_000;
