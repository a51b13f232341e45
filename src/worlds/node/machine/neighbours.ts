/**
 * Processes of another kind on a simulated machine: traced programs beside simulated ones. Both kinds have numbers from one row, get each other's signals, and their system calls
 * count together.
 */
export interface Neighbours {
  /** Sends a signal to a process, or to a group of them by its negative number; 0 only asks whether there is one. False if there is none. */
  signal(to: number, signal: number): boolean;
  /** Counts a system call, after which a fault may strike. */
  called(): void;
}
