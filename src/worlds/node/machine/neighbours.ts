/**
 * The traced programs that share a machine with simulated programs. Both kinds share one PID space, can signal each
 * other, and add to the same count of system calls.
 */
export interface Neighbours {
  /**
   * Sends a signal as kill(2) does: a negative `to` is a process group, and signal 0 only checks for existence. Returns
   * false if there is no such process.
   */
  signal(to: number, signal: number): boolean;
  /** Counts a system call, after which a fault may strike. */
  called(): void;
}
