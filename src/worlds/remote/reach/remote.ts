import type { Command } from './shell.ts';

/** The parts of a host's URL. Absent parts are empty. */
export interface HostUrl {
  readonly url: string;
  readonly host: string;
  readonly user: string;
  readonly port: string;
  /** The path without its leading slash. */
  readonly path: string;
  readonly parameters: Readonly<Partial<Record<Parameter, string>>>;
}

export type Parameter = 'address' | 'clients' | 'data' | 'context' | 'namespace' | 'container';

/** An action on all programs of a host. */
export type ServiceChange = 'kill' | 'start' | 'pause' | 'resume';

/**
 * An existing host, accessed through a client that the user has configured: `ssh`, `docker`, `podman` or `kubectl`.
 * Each transport has a file in this directory and an entry in `addresses.ts`. Apart from `url`, `clients`, `data` and
 * reasons, all strings are POSIX shell scripts.
 */
export interface Remote {
  /** The URL as the user gave it, such as `ssh://root@db1.test`. */
  readonly url: string;
  /** The address for clients, such as `localhost:3000`, if it differs from the address that other hosts use. */
  readonly clients: string | undefined;
  /** A directory on the file system that `disk/enospc` fills. */
  readonly data: string | undefined;
  /**
   * A local script that prints further names of the host, such as its context, for the production check. The names of a
   * machine are also resolved to addresses.
   */
  readonly names: string;
  /**
   * Returns the local command that runs a script where faults are injected: on the host itself for ssh, and on this
   * machine for containers and pods.
   */
  shell(script: string): Command;
  /** Prints the IP address at which the other hosts reach it. */
  readonly address: string;
  /** Wraps a script for `shell` so that it runs in the host's network namespace. */
  inNetwork(script: string): string;
  /** The script for each action on its programs, or the reason why it is not possible. */
  readonly service: Readonly<Record<ServiceChange, string | { readonly why: string }>>;
  /** Prints why the `service` actions would have no effect. Needed for tools that report success even then. */
  readonly unfitService?: string | undefined;
  /** Prints why a kill is impossible or cannot be undone; otherwise prints nothing. */
  readonly irreversibleKill?: string | undefined;
  /** Why the clock and the disks may not be changed. Absent if the shell is on a separate machine. */
  readonly whyNoMachine?: string | undefined;
}

/** The transport-specific part of a `Remote`. */
export type TransportParts = Omit<Remote, 'url' | 'clients' | 'data'>;
