/** The run has exceeded its limit on real time. A run that catches this error keeps its history so far. */
export class CostError extends Error {}
