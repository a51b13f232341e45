/** The run has exceeded its limit on real time, or the command's budget has ended. A run that catches this error keeps its history so far. */
export class CostError extends Error {}
