import type { Command } from './shell.ts';

/** The parts of a host's address; empty where they are absent. */
export interface Place {
  readonly url: string;
  readonly host: string;
  readonly user: string;
  readonly port: string;
  /** Without the slash before it. */
  readonly path: string;
  readonly parameters: Readonly<Partial<Record<Parameter, string>>>;
}

export type Parameter = 'address' | 'clients' | 'data' | 'context' | 'namespace' | 'container';

/** Changes to all programs of a host at once. */
export type ServiceChange = 'kill' | 'start' | 'pause' | 'resume';

/**
 * A host that somebody else runs, reached by a program that its user has configured: `ssh`, `docker`, `podman`, `kubectl`. Each of these has a file beside this
 * one, and a line in `addresses.ts`. All texts are scripts for a POSIX shell.
 */
export interface Remote {
  /** Address as the user gave it: `ssh://root@db1.test`. */
  readonly url: string;
  /** Address for clients, where that is another than the one that other hosts know: `localhost:3000`. */
  readonly clients: string | undefined;
  /** Folder on the disk that faults fill. */
  readonly data: string | undefined;
  /** A script for this machine that prints under which names and addresses it knows the host: its context, its namespace. They may show that it is in production; those of a machine are also looked up. */
  readonly names: string;
  /** The command on this machine that runs a script where faults are injected: on the host, or beside the engine that runs it. */
  shell(script: string): Command;
  /** Prints the IP address by which the other hosts know it. */
  readonly address: string;
  /** Runs a script in the host's network, from the shell above. */
  inNetwork(script: string): string;
  /** Changes its programs, or why it can't. */
  readonly service: Readonly<Record<ServiceChange, string | { readonly why: string }>>;
  /** Prints why these changes would hit nothing, where the program that makes them doesn't say so itself. */
  readonly unfitService?: string | undefined;
  /** Prints why a kill is impossible or cannot be undone; otherwise prints nothing. */
  readonly irreversibleKill?: string | undefined;
  /** Whether the shell is on a machine of its own, whose clock and disks may be changed, or why not. */
  readonly isMachine: true | string;
}

/** The part of it that depends on how it is reached. */
export type Reached = Omit<Remote, 'url' | 'clients' | 'data'>;
