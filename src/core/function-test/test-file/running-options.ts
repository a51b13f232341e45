/**
 * A command for a host: a command line, in which `{host}` and `{address}` stand for it, or a function. `cut` and `heal` name the host that no longer
 * receives anything from `{other}` (`{otherAddress}`); without that it is cut off from all others.
 */
export type Command = string | ((host: string, other: string) => unknown);

/** Commands that a test can give for hosts that run already, by the names of its own tools. */
export const COMMANDS = ['kill', 'start', 'pause', 'resume', 'losePower', 'cut', 'heal', 'reset'] as const;
export type CommandName = (typeof COMMANDS)[number];

/** Addresses of hosts that run already, and commands that inject faults there. */
export interface RunningOptions extends Readonly<Partial<Record<CommandName, Command>>> {
  /**
   * Addresses by the names that the test has for its hosts: `localhost:3000`, `10.0.0.7`, `db.staging.example.com`. Where there is a port,
   * connections to any port of this host go to that one.
   */
  readonly hosts?: Readonly<Record<string, string>>;
}
