import type { NodeId } from '../faults/fault.ts';
import type { LiePolicy } from '../faults/lie.ts';
import type { Client } from './client.ts';
import type { ProgramClientContext } from './client-program.ts';
import type { LogAssertion } from './log-assertion.ts';
import type { MemberRules } from './member-rules.ts';
import type { Nanos } from './nanos.ts';
import type { NodeLocation } from './node-location.ts';
import type { RandomStream } from './random.ts';
import type { Roles } from './roles.ts';
import type { ServerApi } from './server-api.ts';
import type { StopRules } from './stop-rules.ts';
import type { Observation } from './world.ts';

export type { NodeLocation };

/**
 * Describes how to start, monitor and query a cluster of real servers, like Jepsen's `DB`. The world handles
 * networks, users, directories, logs, restarts and cleanup. Any method may be called again after a crash.
 */
export interface ProcessDeployment extends StopRules {
  /** Programs that must be on the machine; default: none. */
  readonly requires?: readonly ServerBinary[];
  /**
   * npm packages that must be installed beside Momus, usually the client. Your own system can simply import
   * them.
   */
  readonly npm?: readonly NpmPackage[];
  /** The supported numbers of nodes. A general campaign uses at most `maxDrawn` of them; default: `max`. */
  readonly nodes: {
    readonly default: number;
    readonly min: number;
    readonly max: number;
    readonly maxDrawn?: number;
  };
  /** The kinds of node, in start order. They determine `nodes`, which a module then omits. Default: one group of equal nodes. */
  readonly roles?: Roles;
  /** Overrides the global defaults for this system. */
  readonly defaults?: {
    readonly concurrency?: number;
    readonly rate?: number;
    readonly timeLimit?: Nanos;
    /** Long enough for a healed cluster to recover before the final reads. */
    readonly settle?: Nanos;
    readonly timeout?: Nanos;
  };
  /**
   * The least one-way delay of the network in virtual time, also on loopback. Default: 0.2 ms, and 15 µs on loopback. A few
   * milliseconds save much CPU time if the server repeats failed requests without a pause.
   */
  readonly linkLatency?: Nanos;
  /** The Unix user that runs the servers. Default: root. */
  readonly user?: string;
  /** Timeout for a started node, or a new cluster, to become ready. */
  readonly startsWithin: Nanos;
  /**
   * Whether data written before the cluster was ready is exempt from power failures in the `linux` world. In virtual
   * time only the setting `syncAtStart` exempts it, so `bootstrap` should run `sync` after it has written files.
   */
  readonly keepsSetUp?: boolean;
  /** Files written once before the first start: paths below the node's home, with their content. */
  files?(node: NodeLocation, nodes: readonly NodeLocation[]): Readonly<Record<string, string>>;
  /**
   * The processes of a node, in start order. Faults hit all of them together. `nodes` holds the cluster's
   * current members, including this node.
   */
  processes(
    node: NodeLocation,
    nodes: readonly NodeLocation[],
    start: StartOptions,
  ): readonly ServerProcess[];
  /** Brings up an empty cluster. Default: `startRoles`. */
  bootstrap?(cluster: Cluster): Promise<void>;
  /** Restarts dead nodes after healing, leaving running nodes alone. Default: start each dead node. */
  recover?(cluster: Cluster): Promise<void>;
  /** How to remove nodes from the running cluster and add them again. Omit it if membership is fixed. */
  readonly members?: MemberChanges;
  /** A custom implementation of membership changes, used instead of `members`. */
  readonly operator?: MemberOperator;
  /** Routine operations that the `maintenance` nemesis runs, by name: compaction, snapshots, a step-down. */
  readonly maintenance?: Readonly<Record<string, MaintenanceOperation>>;
  /** Maintenance of several steps, by name. Unlike an operation, a procedure may stop nodes, and must finish after healing. */
  readonly procedures?: Readonly<Record<string, Procedure>>;
  /** Whether one node at a time may return with an empty data directory; with `roles`, the names of such roles. Needs `caughtUp`. */
  readonly toleratesWipes?: boolean | readonly string[];
  /**
   * Whether the node durably has all acknowledged writes. A rejection counts as false. A wiped node must pass before the next wipe, and
   * every node must pass after healing.
   */
  caughtUp?(
    node: NodeLocation,
    step: Pick<MaintenanceStep, 'nodes' | 'cluster' | 'signal'>,
  ): Promise<boolean>;
  /** The vendor's rules for upgrades. Default: nodes are upgraded in any order, also after a crash. */
  readonly upgrade?: UpgradeRules;
  /** The server's own consistency checks, by name. They run after the final reads. */
  readonly integrity?: Readonly<Record<string, IntegrityCheck>>;
  /** Generates requests and dumps contents, for the workload `compare`. */
  readonly api?: ServerApi;
  /** Whether the node can serve clients. Polled repeatedly; a rejection counts as false. */
  ready(node: NodeLocation, cluster: Pick<Cluster, 'nodes' | 'run'>): Promise<boolean>;
  /** Whether the node considers itself leader or primary. Omit it if the system has no leader. A rejection counts as false. */
  leads?(node: NodeLocation): Promise<boolean>;
  /**
   * Reads the server's wall clock, to verify that clock faults reach it. Omit it if the server cannot report
   * its time.
   */
  readonly wallClock?: {
    /** Returns the time in ns since 1970. Use `cluster.run` if that takes a command on the node. */
    ask(node: NodeLocation, cluster: Pick<Cluster, 'run'>): Promise<Nanos>;
    /** The resolution of that time, in ns. */
    readonly granularity: Nanos;
  };
  /** Exits that are expected by design. Any other exit counts as a crash. */
  readonly mayEnd?: readonly PermittedEnd[];
  /** Assertions over the servers' output: values on which all nodes agree, values that never decrease, and forbidden lines. */
  readonly assertions?: readonly LogAssertion[];
  /**
   * The program's own record of why it last exited, or null. Not needed for servers, whose logs give the
   * reason.
   */
  lastEnd?(node: NodeLocation): Observation | null;
  /** Calls `listener` with each event that the node's program traces. Omit it if the program traces nothing. */
  onTrace?(listener: (node: NodeId, event: unknown) => void): void;
  /**
   * Makes the node Byzantine with this policy, also across restarts; null makes it honest again. Only for
   * actors.
   */
  lie?(node: NodeLocation, policy: LiePolicy | null): Promise<void>;
  /** One-line remarks about the running cluster. They are recorded in the history and shown with a pass. */
  notes?(): readonly string[];
  /**
   * The container images in use, by name, as the stored spec should pin them. Undefined if the cluster never
   * started.
   */
  images?(): Readonly<Record<string, string>> | undefined;
  /** Creates an unopened client, which runs in the controller's process. For another language, use `programClient`. */
  newClient(context: ServerClientContext): Client;
  /** Absolute paths of files and directories to keep with the run, such as logs and profiles. The output of the processes is always kept. */
  logs?(node: NodeLocation): readonly string[];
}

/** One process of a node. */
export interface ServerProcess {
  /** The name of its log file: `etcd`, `sentinel`. */
  readonly name: string;
  readonly command: readonly [program: string, ...args: string[]];
  /** Variables added to a minimal environment of PATH, HOME, TMPDIR and LANG. */
  readonly env?: Readonly<Record<string, string>>;
  /** Working directory. Default: the node's home. */
  readonly folder?: string;
  /** Whether it has child processes, and replaces a child that dies or else exits. With `roles`, the general campaign then kills and pauses them. */
  readonly supervises?: boolean;
  /** The installation to take the program from, as in `StartOptions.upgradedTo`. Momus sets it. */
  readonly installedIn?: string;
}

/** An exit that is expected by design, such as a server quitting when it cannot reach any peer at startup. */
export interface PermittedEnd {
  /** Matches the server's output when it exits for this reason. */
  readonly says: RegExp;
  /** The reason, as recorded in the history. */
  readonly because: string;
}

/** Options for starting a node's processes. */
export interface StartOptions {
  /** Whether this start creates a new cluster, as passed to `Cluster.start`. */
  readonly bootstrap: boolean;
  /** If the node runs another version than the one under test: its directory, or empty for the machine's own. */
  readonly upgradedTo?: string;
  /** The mode in which a procedure has started the node, for example to add a recovery flag. */
  readonly mode?: string;
}

/** Changes the membership of a cluster. */
export interface MemberOperator {
  /** Starts to add a node to the cluster, or to remove it. Returns at once; the result is recorded in the history. */
  want(node: NodeId, isMember: boolean, removal?: Removal): unknown;
  /** Starts to add every node. */
  wantAll(): void;
  /** Waits for the pending changes. It is called after `wantAll`, once all faults have healed. */
  finish?(): Promise<void>;
}

/** How to remove a node: the optional fields of the fault `members/leave`. */
export interface Removal {
  /** The member that receives the request. Default: each member in turn. */
  readonly via?: NodeId | undefined;
  /** Whether the removal, and the node's next join, may start while other changes are pending. */
  readonly overlaps?: boolean | undefined;
  /** Whether the removed node keeps running until the next join. */
  readonly keepsRunning?: boolean | undefined;
  /** Whether the request is sent only once. Unless it is rejected, the operator then makes no further change, even during healing. */
  readonly once?: boolean | undefined;
}

/**
 * The steps of a membership change. Each step resolves to `true` when it is done, or to a reason if the cluster
 * refused it without any effect. If its promise rejects, the outcome is unknown and the step is retried through
 * another member, so steps must be idempotent.
 */
export interface MemberChanges extends MemberRules {
  /** Removes a node from the cluster. It is done only when the removal is committed, because `join` erases the node. */
  leave(node: NodeLocation, step: MemberStep): Promise<true | string>;
  /** Deletes the remaining data of a stopped node and adds it to the cluster. Its processes are started afterwards. */
  join(node: NodeLocation, step: MemberStep): Promise<true | string>;
  /**
   * Completes a join once the node's processes have started, for example by promoting a learner. The node may not
   * listen yet. The step is retried until it is done, which means that the node is a full member.
   */
  afterStart?(node: NodeLocation, step: MemberStep): Promise<true | string>;
}

export interface MemberStep {
  /** The member to send the request to. */
  readonly via: NodeLocation;
  /** Aborts when the step takes too long. */
  readonly signal: AbortSignal;
  /** Runs commands on nodes. */
  readonly cluster: Pick<Cluster, 'run'>;
}

/** An operation from the server's manual that must be safe while clients work. */
export interface MaintenanceOperation {
  readonly about: string;
  /** Set if it cannot succeed on a single node. The general campaign then draws it only for clusters. */
  readonly needsPeers?: boolean;
  /** Set if it sends ordinary requests, on data that no workload uses. Only the nemesis `maintenance:kinds=traffic` then runs it. */
  readonly isTraffic?: boolean;
  /** Runs the operation on a node. A rejection is recorded in the history and is not a violation. */
  run(node: NodeLocation, step: MaintenanceStep): Promise<void>;
}

/** The second argument of `MaintenanceOperation.run`. */
export interface MaintenanceStep {
  readonly nodes: readonly NodeLocation[];
  readonly random: RandomStream;
  /** Runs commands on nodes. */
  readonly cluster: Pick<Cluster, 'run'>;
  /** Aborts when the operation takes too long. */
  readonly signal: AbortSignal;
  /** Reports corrupt data, which makes the run invalid. A later operation may repair it before the integrity checks run. */
  reportCorruption(description: string): void;
}

/** The upgrades that a vendor supports. Roles are always upgraded in their declared order. */
export interface UpgradeRules {
  /** Whether a follower must be at least as new as the leader of its group. Needs `leads`. */
  readonly leadersLast?: boolean;
  /** Whether a node may change its version only after a graceful shutdown. */
  readonly needsCleanStop?: boolean;
  /** Whether an upgraded node may return to the previous release with its data, as long as some node is not upgraded. */
  readonly permitsRollback?: boolean;
  /** Completes the upgrade once all nodes run the new version. It is repeated until it succeeds, and each attempt has 30 s. */
  finalize?(step: Pick<MaintenanceStep, 'nodes' | 'cluster' | 'signal'>): Promise<unknown>;
  /** Returns why the vendor does not support an upgrade between these versions of the first program in `requires`, such as `[3, 5, 16]`. */
  whyUnsupported?(from: readonly number[], to: readonly number[]): string | undefined;
}

/** A sequence of steps from the server's manual, such as the replacement of a replica or a restore. */
export interface Procedure {
  readonly about: string;
  /** The roles on whose nodes it may begin. Default: all but dependencies. */
  readonly roles?: readonly string[];
  /** Set if it cannot succeed in a group of one node. */
  readonly needsPeers?: boolean;
  /** Set if it may lose acknowledged writes by design. `run` then follows the final reads. */
  readonly losesWrites?: boolean;
  /** Set if it starts nodes with a `version`. A campaign then runs it only with `--upgrade-from`, beginning in the previous release. */
  readonly changesVersion?: boolean;
  /** Set if the system must recover by itself when an operator gives up at a failed `step`. Half of the executions then do. */
  readonly mayBeAbandoned?: boolean;
  /** Precedes `run`, and always runs during the faults, for example to take a backup. It must not lose writes. */
  prepare?(node: NodeLocation, steps: ProcedureSteps): Promise<void>;
  /** After a rejection, it is called again. */
  run(node: NodeLocation, steps: ProcedureSteps): Promise<void>;
}

/** The steps of a procedure. Each is recorded in the history, and repeated until it succeeds. */
export interface ProcedureSteps extends Pick<MaintenanceStep, 'nodes' | 'random' | 'cluster'> {
  /** Shuts a node down gracefully. It stays down until `start`, or the end of the procedure. */
  stop(node: NodeLocation): Promise<void>;
  /** Starts a stopped node. `processes` receives `mode` until the next `start`, or the end of the procedure. */
  start(
    node: NodeLocation,
    options?: { readonly mode?: string; readonly version?: 'previous' | 'current' },
  ): Promise<void>;
  /** Empties the data directory of a stopped node. */
  erase(node: NodeLocation): Promise<void>;
  /** Copies the data directory of a stopped node. */
  save(node: NodeLocation): Promise<void>;
  /** Replaces the data directory of a stopped node with its latest copy. */
  restore(node: NodeLocation): Promise<void>;
  /** Waits until the node passes the deployment's `ready`. */
  ready(node: NodeLocation): Promise<void>;
  /** Waits until the node passes the deployment's `caughtUp`. */
  caughtUp(node: NodeLocation): Promise<void>;
  /** Repeats an idempotent action until it resolves to anything but `false`. Each attempt has 30 s. */
  step<T>(name: string, action: (signal: AbortSignal) => Promise<T | false>): Promise<T>;
}

/** A consistency check that the server provides, such as a comparison of the replicas' hashes. */
export interface IntegrityCheck {
  readonly about: string;
  /**
   * Returns a description of the violation, or null for a pass. `{ diverged }` describes replicas that contradict each other, so that
   * catching up cannot make them equal. A rejection is a blind spot.
   */
  check(
    nodes: readonly NodeLocation[],
    cluster: Pick<Cluster, 'run'>,
  ): Promise<string | { readonly diverged: string } | null>;
}

/** A program that a server needs, and how to get it. */
export interface ServerBinary {
  /** The executable's name on the PATH, or the absolute path of a required file. */
  readonly binary: string;
  /** Companion executables, relative to its directory, so that they have the same version. */
  readonly beside?: readonly string[];
  /** The program that needs this file, or that runs this program. A file is required only with Debian's build of that program. */
  readonly neededBy?: string;
  /** The directory of the installation to take it from. Momus sets it from the parameter `version`. */
  readonly installedIn?: string;
  /**
   * The oldest version that supports the system's parameters. The general campaign leaves out variants that need a
   * newer version than is installed.
   */
  readonly since?: string;
  /** The package that provides it: Debian's, unless `source` is set. For Maven: `GROUP:ARTIFACT:VERSION`, which may be a range. */
  readonly package: string;
  /**
   * The source of a package that Debian lacks. `momus doctor --install` fetches from Maven, and only says how to install from conda-forge.
   * For Maven, Momus creates the program `binary`: it runs `java` with the package's jars, and `--version` prints the package's version.
   */
  readonly source?: 'conda-forge' | 'maven';
  /** For Maven: further packages to fetch, such as a logger. */
  readonly extraPackages?: readonly string[];
  /** For Maven: Java source code by file name, such as a client program. Momus compiles it, and adds it to the class path. */
  readonly javaSources?: Readonly<Record<string, string>>;
  /** The command that prints the program's version. Without it, the version of its package is shown. */
  readonly version?: readonly [program: string, ...args: string[]];
  /**
   * Adapts the `env` of a process that runs this program to the version that starts, such as `[3, 7, 0]`. Use it for variables that a
   * release has renamed. It needs `version`, and is not called on remote hosts.
   */
  envFor?(
    env: Readonly<Record<string, string>>,
    version: readonly number[],
  ): Readonly<Record<string, string>>;
}

/** An npm package, and the version that it was tested with. */
export interface NpmPackage {
  readonly name: string;
  readonly version: string;
  /** The oldest version that works. Default: any version. */
  readonly oldest?: string;
}

/** Controls the nodes of a cluster, for a deployment's `bootstrap` and `recover` steps. */
export interface Cluster {
  readonly nodes: readonly NodeLocation[];
  /** Whether the node's processes are running. */
  running(node: NodeId): boolean;
  /** How often faults have killed the node or cut its power. Absent in worlds without faults. */
  killsOf?(node: NodeId): number;
  /** Starts the node's processes, unless they are running. */
  start(node: NodeId, options?: StartOptions): Promise<void>;
  /** Waits until the node is ready. Rejects after `startsWithin`. */
  ready(node: NodeId): Promise<void>;
  /** Stops the node's processes, gracefully if they handle SIGTERM. */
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
      /**
       * The data directory that the command creates deterministically. In virtual time it is created once and
       * cached.
       */
      readonly makes?: string;
    },
  ): Promise<string>;
}

/** The argument of `ProcessDeployment.newClient`. */
export interface ServerClientContext {
  readonly process: number;
  readonly nodes: readonly NodeLocation[];
  /** For `programClient`. */
  readonly programs?: ProgramClientContext['programs'];
  readonly random: RandomStream;
  /** The controller's operation timeout, in ns. The client needs no timeout of its own. */
  readonly timeout: Nanos;
}
