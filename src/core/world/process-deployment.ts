import type { NodeId } from '../faults/fault.ts';
import type { LiePolicy } from '../faults/lie.ts';
import type { Client } from './client.ts';
import type { Nanos } from './nanos.ts';
import type { RandomStream } from './random.ts';
import type { Observation } from './world.ts';

/**
 * How a cluster of real servers is started, watched and asked. A system says what; the world that carries it out does
 * the rest: networks, users, folders, logs, restarts and clean-up. Every function may be called again after a crash.
 */
export interface ProcessDeployment {
  /** Programs that must be on the machine; default: none. */
  readonly requires?: readonly ServerBinary[];
  /** Packages of npm that must stand beside Momus, mostly for its client. A system of your own imports what it likes. */
  readonly npm?: readonly NpmPackage[];
  /** How many nodes make sense. */
  readonly nodes: { readonly default: number; readonly min: number; readonly max: number };
  /** Settings that fit this system better than the defaults of every test. */
  readonly defaults?: {
    readonly concurrency?: number;
    readonly rate?: number;
    readonly timeLimit?: Nanos;
    /** Long enough for a healed cluster to be whole again before the final reads. */
    readonly settle?: Nanos;
    readonly timeout?: Nanos;
  };
  /** The Unix user of the servers; they run as root without. */
  readonly user?: string;
  /** How long a node may take from its start until it is ready, and a cluster to its first readiness. */
  readonly startsWithin: Nanos;
  /**
   * Whether power losses spare what was written until the cluster was ready. Else a set-up that syncs nothing may be lost, and with it
   * everything that was to be tested.
   */
  readonly keepsSetUp?: boolean;
  /** Files written once before the first start: paths below the node's home, with their content. */
  files?(node: NodeSite, nodes: readonly NodeSite[]): Readonly<Record<string, string>>;
  /**
   * Processes of a node, started in this order; faults hit them as one. `nodes`: the
   * members of the cluster at this time, with this node.
   */
  processes(node: NodeSite, nodes: readonly NodeSite[], start: StartOptions): readonly ServerProcess[];
  /** Brings an empty cluster up; without it all nodes are started at once and waited for. */
  bootstrap?(cluster: Cluster): Promise<void>;
  /** Brings dead nodes back once everything is healed; without it each is started. Nodes that run are left alone. */
  recover?(cluster: Cluster): Promise<void>;
  /** How nodes leave the cluster and join it again while it goes on; absent where its members are fixed. */
  readonly members?: MemberChanges;
  /** Has nodes leave and join in a way of its own, in the place of `members`. */
  readonly operator?: MemberOperator;
  /** Whether the node serves clients. Asked again and again; a rejection means no. The cluster runs a command on the node, where it takes one. */
  ready(node: NodeSite, cluster: Pick<Cluster, 'run'>): Promise<boolean>;
  /** Whether the node believes itself leader or primary; absent where there is none. A rejection means no. */
  leads?(node: NodeSite): Promise<boolean>;
  /** Asks the server for its time of day, which proves that a skewed clock reaches it. Absent where it can't be asked. */
  readonly wallClock?: {
    /** ns since 1970. The cluster runs a command on the node, where it takes one. */
    ask(node: NodeSite, cluster: Pick<Cluster, 'run'>): Promise<Nanos>;
    /** How exact the answer is, ns. */
    readonly granularity: Nanos;
  };
  /** When the servers may end by themselves though nobody made a mistake; any other end counts as a crash. */
  readonly mayEnd?: readonly PermittedEnd[];
  /**
   * Record of its own end that the node's program kept, for the history; null where there is none. Absent for servers, whose logs
   * say why they ended.
   */
  lastEnd?(node: NodeSite): Observation | null;
  /** Calls `listener` with each event that the node's program traces; absent where nothing can be traced. */
  onTrace?(listener: (node: NodeId, event: unknown) => void): void;
  /**
   * From now on, also when it is started anew, the node lies to its peers in this way; null: it says what its program
   * says. Absent where nothing lies at a command, as servers don't.
   */
  lie?(node: NodeSite, policy: LiePolicy | null): Promise<void>;
  /** Remarks for users on the cluster that was brought up, a line each: they stand in the history, and beside a pass. */
  notes?(): readonly string[];
  /** Container images that the cluster uses, by their names, each as the spec of the run is to name it; undefined: the cluster never came up. */
  images?(): Readonly<Record<string, string>> | undefined;
  /** An unopened client on the controller's side. */
  newClient(context: ServerClientContext): Client;
  /** Log files besides the output of the processes, which is kept anyway: absolute paths. */
  logs?(node: NodeSite): readonly string[];
}

/** A node of a cluster of servers: where it lives. */
export interface NodeSite {
  readonly id: NodeId;
  /** 1, 2, 3 ... */
  readonly number: number;
  /** Its IPv4 address, by which its peers and clients reach it; every port is its own. */
  readonly address: string;
  /** Folder of its data, on the disk that faults hit. Empty at first; belongs to the deployment's user. */
  readonly data: string;
  /** Folder for all else (configuration, sockets, scripts), which no fault hits; belongs to the same user. */
  readonly home: string;
}

/** One process of a node. */
export interface ServerProcess {
  /** Names its log: `etcd`, `sentinel`. */
  readonly name: string;
  readonly command: readonly [program: string, ...args: string[]];
  /** Added to a small environment of its own: PATH, HOME, TMPDIR, LANG. */
  readonly env?: Readonly<Record<string, string>>;
  /** Default: the node's home. */
  readonly folder?: string;
}

/** An end that is a server's own design, as when it is started while nobody else can be reached. */
export interface PermittedEnd {
  /** Output of the server in this case. */
  readonly says: RegExp;
  /** For the history. */
  readonly because: string;
}

export interface StartOptions {
  /** Whether this start makes a new cluster, as given to `Cluster.start`. */
  readonly bootstrap: boolean;
}

/** Operator of a cluster, who decides which nodes are its members. */
export interface MemberOperator {
  /** Starts to add a node to the cluster, or to remove it. Returns at once; the result stands in the history. */
  want(node: NodeId, isMember: boolean): unknown;
  /** Starts to add every node. */
  wantAll(): void;
}

/**
 * How an operator changes who is a member. Each step answers `true` once it is done, or why the cluster refuses it, so that nothing has
 * changed. A rejection means that nobody knows; the step is then taken again, by way of another member, so it must see what has become of it.
 */
export interface MemberChanges {
  /** Takes a node out of the cluster; after that its processes are ended. */
  leave(node: NodeSite, step: MemberStep): Promise<true | string>;
  /** Deletes what the node, which does not run, still has of its data, and makes it a member; after that its processes are started. */
  join(node: NodeSite, step: MemberStep): Promise<true | string>;
}

export interface MemberStep {
  /** The member to ask. */
  readonly via: NodeSite;
  /** Ends what takes too long. */
  readonly signal: AbortSignal;
  /** Runs commands on nodes. */
  readonly cluster: Pick<Cluster, 'run'>;
}

/** A program that a server needs, and how to get it. */
export interface ServerBinary {
  /** Its name on the PATH, or the absolute path of a file that is no program. */
  readonly binary: string;
  /** Programs that come with it and are used too, by their paths from its folder: theirs is then the same version. */
  readonly beside?: readonly string[];
  /** The program that needs this file. Where that is not Debian's, it has brought its own. */
  readonly neededBy?: string;
  /** The Debian package that brings it. */
  readonly package: string;
  /** The command that prints its version; absent where there is none, so that the version of its package is shown. */
  readonly version?: readonly [program: string, ...args: string[]];
}

/** A package of npm, and the version that it was tried with. */
export interface NpmPackage {
  readonly name: string;
  readonly version: string;
  /** The oldest version that works; absent where all do. */
  readonly oldest?: string;
}

/** A cluster in the hands of the steps that bring it up. */
export interface Cluster {
  readonly nodes: readonly NodeSite[];
  /** Whether the node's processes run. */
  running(node: NodeId): boolean;
  /** Starts the node's processes, if they don't run. */
  start(node: NodeId, options?: StartOptions): Promise<void>;
  /** Waits until the node is ready; rejects once `startsWithin` is over. */
  ready(node: NodeId): Promise<void>;
  /** Ends the node's processes, gently if they heed SIGTERM. */
  stop(node: NodeId): Promise<void>;
  /**
   * Runs a command on the node, as the deployment's user unless `options` say otherwise, and returns its output. Rejects,
   * with what it printed to standard error, if it fails.
   */
  run(
    node: NodeId,
    command: readonly [program: string, ...args: string[]],
    options?: {
      readonly user?: string;
      readonly env?: Readonly<Record<string, string>>;
      readonly input?: string;
      /** The folder of the node's data that the command makes, in the same way each time: in virtual time it is made once and kept for later runs. */
      readonly makes?: string;
    },
  ): Promise<string>;
}

/** All that a client of servers needs to know. */
export interface ServerClientContext {
  readonly process: number;
  readonly nodes: readonly NodeSite[];
  readonly random: RandomStream;
  /** When the controller gives an operation up by itself, ns: the client needs no time-out of its own. */
  readonly timeout: Nanos;
}
