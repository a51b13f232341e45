import type { UsedVariables } from '../../core/spec/test-spec.ts';

/** The services of a compose file that are to run. Short and long forms, variables and defaults are resolved, so that each setting has one form. */
export interface ComposeProject {
  readonly name: string;
  /** Folder of the first file. */
  readonly folder: string;
  /** Services, each after those that it depends on. */
  readonly services: readonly ComposeService[];
  /** Variables that the files have read from the environment, secrets among them. */
  readonly variables: UsedVariables;
  /** Notes for the user: variables that are not set, settings that do nothing here. */
  readonly notes: readonly string[];
  /** Further notes, such as ignored settings. Unlike `notes`, they do not enter the history. */
  readonly warnings: readonly string[];
}

export interface ComposeService {
  readonly name: string;
  /** The service on whose host it runs: itself, or the one whose network it shares. */
  readonly host: string;
  /** The service of which it is one more container; absent: it is the first. */
  readonly replicaOf?: string;
  /** Whether it is in the network of the machine itself, where the published ports of all others are (`network_mode: host`). */
  readonly isOnMachine: boolean;
  /** Where the file declares it: `compose.yaml:3:3`. */
  readonly place: string;
  readonly image: string | null;
  /** Made before it is used; null: the image is there or can be pulled. */
  readonly build: Build | null;
  /** null: as the image says. */
  readonly entrypoint: readonly string[] | null;
  readonly command: readonly string[] | null;
  readonly environment: Readonly<Record<string, string>>;
  /** `user`, `uid:gid` ...; null: as the image says. */
  readonly user: string | null;
  /** Further groups of which its programs are members, by their names or numbers. */
  readonly groups: readonly string[];
  readonly workingDir: string | null;
  readonly mounts: readonly Mount[];
  readonly ports: readonly Port[];
  readonly healthcheck: Healthcheck | 'none' | null;
  readonly dependsOn: readonly Dependency[];
  readonly hostname: string;
  /** Names by which the others reach it besides its own, whatever their network. */
  readonly aliases: readonly string[];
  /** Its networks, each with more such names that are known there alone. Services that share none can't reach it. */
  readonly networks: Readonly<Record<string, readonly string[]>>;
  /** Names that it alone knows, with what they stand for: another service, or an address. */
  readonly links: readonly (readonly [name: string, to: string])[];
  /** Whether it is started again when it has ended by itself. */
  readonly restart: 'never' | 'after errors' | 'always';
  /** How often it is restarted after errors; null: without limit. */
  readonly maxRestarts: number | null;
  /** The signal that asks it to stop; null: as the image says. */
  readonly stopSignal: number | null;
  /** How long it may take to stop, in ns; null: the default. */
  readonly stopGracePeriod: number | null;
  /** Whether its input stays open though nothing comes, as for a shell that keeps the container alive; else it is at its end. */
  readonly hasInput: boolean;
  /** The root of its file system can't be written. */
  readonly readOnly: boolean;
  /** Bytes of `/dev/shm`; null: 64 MiB. */
  readonly shmSize: string | null;
  /** Kernel settings that apply to its own network and shared memory, not to the whole machine. */
  readonly sysctls: Readonly<Record<string, string>>;
  readonly ulimits: readonly (readonly [name: string, soft: string, hard: string])[];
}

export interface Build {
  readonly context: string;
  readonly dockerfile: string | null;
  /** The text of the Dockerfile itself. */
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

/** The volume or folder that a service finds at `target`. */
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
  /** The port of the machine that leads to it; null: none, or one that the engine chooses. */
  readonly published: number | null;
  readonly protocol: string;
}

/** Times in ns. */
export interface Healthcheck {
  /** A list is run as it is, a text by the image's shell; null: the image's own. */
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
