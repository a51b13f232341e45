/** The thread that has opened or accepted a connection. */
export interface SocketUser {
  /** Identifies its process. */
  readonly process: object;
  /** Whether it belongs to a command that the test waits for, such as a test runner. */
  readonly isOfCommand: boolean;
  /** Whether it listens for connections or accepts them. */
  readonly isServer: boolean;
  /** Stops the thread for the rest of the run. */
  suspend(): void;
}
