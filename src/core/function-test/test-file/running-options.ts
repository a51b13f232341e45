/**
 * A command that injects a fault on a host: a function, or a command line with the placeholders `{host}` and `{address}`.
 * `cut` must make the host drop all traffic from `{other}` (`{otherAddress}`), and `heal` must undo that. A command without
 * these placeholders applies to the traffic from all other hosts.
 */
export type Command = string | ((host: string, other: string) => unknown);

/** The commands that a test can define for already running hosts, named after the tools that use them. */
export const COMMANDS = ['kill', 'start', 'pause', 'resume', 'losePower', 'cut', 'heal', 'reset'] as const;
export type CommandName = (typeof COMMANDS)[number];

/** Addresses of hosts that are already running, and commands that inject faults on them. */
export interface RunningOptions extends Readonly<Partial<Record<CommandName, Command>>> {
  /**
   * The address of each host, by its name in the test: `localhost:3000`, `10.0.0.7`, `db.staging.example.com`. If an address
   * has a port, all connections to the host go to that port.
   */
  readonly hosts?: Readonly<Record<string, string>>;
}
