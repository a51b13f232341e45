/** The event for a start that no nemesis has asked for. */
export const RESTART = 'process/restart';

/** The result of a fault that a repetition of the run omits. */
export const LEFT_OUT = 'left out';
