import type { UsedVariables } from '../../core/spec/test-spec.ts';

/**
 * The selected services of a Compose project. Short forms, variables and defaults are resolved, so each setting has one
 * form.
 */
export interface ComposeProject {
  readonly name: string;
  /** The directory of the first file. */
  readonly folder: string;
  /** The services in dependency order. */
  readonly services: readonly ComposeService[];
  /** The environment variables that the files used, including secrets. */
  readonly variables: UsedVariables;
  /** The paths of the environment files that were read. */
  readonly envFiles: readonly string[];
  /** Notes for the user, such as unset variables and settings without effect. */
  readonly notes: readonly string[];
  /** Further notes, such as ignored settings. Unlike `notes`, they do not enter the history. */
  readonly warnings: readonly string[];
}

export interface ComposeService {
  readonly name: string;
  /** The service on whose host it runs: itself, or the service whose network it shares. */
  readonly host: string;
  /** The service that this one replicates. Absent for the first replica. */
  readonly replicaOf?: string;
  /** Whether it uses host networking (`network_mode: host`), where it can reach the other services' published ports. */
  readonly isOnMachine: boolean;
  /** The position of its declaration, such as `compose.yaml:3:3`. */
  readonly place: string;
  readonly image: string | null;
  /** How to build the image; null if it is local or can be pulled. */
  readonly build: Build | null;
  /** For `entrypoint` and `command`, null means the image's default. */
  readonly entrypoint: readonly string[] | null;
  readonly command: readonly string[] | null;
  readonly environment: Readonly<Record<string, string>>;
  /** A user such as `name` or `uid:gid`; null for the image's default. */
  readonly user: string | null;
  /** Supplementary groups, by name or ID. */
  readonly groups: readonly string[];
  readonly workingDir: string | null;
  readonly mounts: readonly Mount[];
  readonly ports: readonly Port[];
  readonly healthcheck: Healthcheck | 'none' | null;
  readonly dependsOn: readonly Dependency[];
  readonly hostname: string;
  /** Additional host names, valid on all networks. */
  readonly aliases: readonly string[];
  /** Its networks, each with its aliases on that network. Services that share no network cannot reach each other. */
  readonly networks: Readonly<Record<string, readonly string[]>>;
  /** Its IPv4 addresses, one for each of its networks that has a subnet or gives it a static address. */
  readonly addresses: readonly string[];
  /** The commands that run in its container after its first start. */
  readonly postStart: readonly Hook[];
  /** Host names that only this service resolves, each mapped to another service or an address. */
  readonly links: readonly (readonly [name: string, to: string])[];
  /** The restart policy after the service exits on its own. */
  readonly restart: 'never' | 'after errors' | 'always';
  /** Maximum number of restarts after errors; null for no limit. */
  readonly maxRestarts: number | null;
  /** The signal that asks it to stop; null for the image's default. */
  readonly stopSignal: number | null;
  /** Time allowed for stopping, in ns; null for the default. */
  readonly stopGracePeriod: number | null;
  /** Whether stdin stays open without input, as for a shell that keeps the container alive. Otherwise it is at EOF. */
  readonly hasInput: boolean;
  /** Whether the root file system is read-only. */
  readonly readOnly: boolean;
  /** Size of `/dev/shm`; null for 64 MiB. */
  readonly shmSize: string | null;
  /** Kernel settings of its own network and IPC namespaces. */
  readonly sysctls: Readonly<Record<string, string>>;
  readonly ulimits: readonly (readonly [name: string, soft: string, hard: string])[];
}

/** A lifecycle hook. Null means the service's own setting. */
export interface Hook {
  readonly command: readonly string[];
  readonly user: string | null;
  readonly workingDir: string | null;
  /** Variables in addition to those of the service. */
  readonly environment: Readonly<Record<string, string>>;
}

export interface Build {
  readonly context: string;
  readonly dockerfile: string | null;
  /** The text of an inline Dockerfile. */
  readonly inline: string | null;
  readonly args: Readonly<Record<string, string>>;
  readonly target: string | null;
  /** Additional contexts by name: a directory, a URL, or the image of another service. */
  readonly contexts: Readonly<Record<string, string | BuiltImage>>;
  /** Further flags for `docker build`. */
  readonly flags: readonly string[];
}

/** The image that a service builds. */
export interface BuiltImage {
  /** The name of the service. */
  readonly name: string;
  readonly image: string | null;
  readonly build: Build;
}

/** A volume, directory or file that is mounted at `target`. */
export type Mount = { readonly target: string; readonly place: string } & (
  | {
      readonly type: 'volume';
      readonly name: string | null;
      readonly readOnly: boolean;
      readonly subpath: string;
      /** Whether a new volume stays empty. Otherwise it gets the image's files at `target`. */
      readonly noCopy: boolean;
    }
  | { readonly type: 'bind'; readonly source: string; readonly readOnly: boolean }
  | {
      readonly type: 'tmpfs';
      readonly size: string | null;
      readonly readOnly: boolean;
      readonly mode: number;
      readonly uid: number;
      readonly gid: number;
    }
  /** A config or a secret. */
  | {
      readonly type: 'text';
      readonly text: string;
      readonly mode: number;
      readonly uid: number;
      readonly gid: number;
    }
);

export interface Port {
  readonly target: number;
  /** The published port on the machine; null if there is none or the engine chooses it. */
  readonly published: number | null;
  readonly protocol: string;
}

/** A health check. Durations are in ns. */
export interface Healthcheck {
  /** A list runs directly, and a string through the image's shell. Null means the image's own test. */
  readonly test: readonly string[] | string | null;
  readonly interval: number | null;
  readonly timeout: number | null;
  readonly retries: number | null;
  readonly startPeriod: number | null;
  readonly startInterval: number | null;
}

export interface Dependency {
  readonly service: string;
  readonly until: 'started' | 'healthy' | 'completed';
}
