import type { NodeId } from '../faults/fault.ts';
import type { Client } from './client.ts';
import type { Guarantee } from './guarantee.ts';
import type { LivenessGuarantee, LivenessProperty } from './liveness.ts';
import type { MessageDeployment } from './message-deployment.ts';
import type { Nanos } from './nanos.ts';
import type { NodeContext, NodeProgram } from './node-program.ts';
import type { AnyParameterValues, Parameters } from './parameters.ts';
import type { ProcessDeployment } from './process-deployment.ts';
import type { RandomStream } from './random.ts';
import type { SystemModel } from './system-model.ts';
import type { WorldKind } from './world.ts';

export type { Guarantee } from './guarantee.ts';
export type { LivenessGuarantee } from './liveness.ts';

/** A seeded bug of a system. */
export interface Bug {
  /** The mistake, in a sentence. */
  readonly about: string;
  /** The workload that exposes it. */
  readonly workload: string;
  /** The nemeses that expose it, as on the command line: `partition:kinds=halves+ring`. */
  readonly nemeses: readonly string[];
}

/** Groups of the built-in systems: the lectures of a course on distributed systems, in their order, and real servers. */
export const LECTURES = [
  'models',
  'time',
  'broadcast',
  'replication',
  'consensus',
  'replica consistency',
  'case studies',
  'real servers',
] as const;

export type Lecture = (typeof LECTURES)[number];

/** The failures that a weakness or an upstream bug causes. */
export interface FailurePattern {
  /**
   * The anomaly kinds. `lost data`, `stale data` and `isolation` each stand for a whole category of kinds.
   * `corrupt-state NAME` stands for one integrity check.
   */
  readonly anomalies: readonly string[];
  /** The failure must follow one of these faults, named as in findings: `power loss`, `kill`, `partition`. Default: it needs no fault. */
  readonly after?: readonly string[];
  /** The failure must follow none of these faults. */
  readonly without?: readonly string[];
  /** If set, an earlier operation or fault must match this pattern, written as the JSON of `[f, argument, result, error]`. */
  readonly operation?: RegExp;
  /** If set, the anomaly's message or log lines must match this pattern. */
  readonly message?: RegExp;
}

/** A failure that a system's documentation allows. */
export interface Weakness extends FailurePattern {
  /** One sentence. */
  readonly about: string;
  /** Where it is documented. */
  readonly source: string;
  /** If set, the run must include an older version of the first program in `requires`. */
  readonly fixedIn?: string;
  /** The faults of `after` must have hit at least this many nodes, or all nodes of a smaller cluster. Network faults do not count. */
  readonly nodes?: number;
}

/** A known bug in some releases of a server. */
export interface UpstreamBug extends FailurePattern {
  /** One sentence. */
  readonly about: string;
  /** The URL of its report. In built-in modules, a path in `found/` refers to Momus's repository. */
  readonly link: string;
  /**
   * The affected versions of the first program in `requires`, with one range for each release branch. A range without
   * `fixedIn` includes all later versions. Default: every version.
   */
  readonly versions?: readonly { readonly since: string; readonly fixedIn?: string }[];
}

/** A system under test: its assumptions, guarantees and seeded bugs, and how to deploy it. */
export interface System {
  readonly name: string;
  readonly about: string;
  readonly lecture: Lecture;
  /** A few paragraphs on how the system works and why it is correct, for readers who know the lecture. */
  readonly how: readonly string[];
  /** The papers that it follows: authors, title, place and year. */
  readonly sources: readonly string[];
  /** The weakest system model within which its guarantees hold. */
  readonly assumes: SystemModel;
  /** The system model for these parameters. Default: `assumes`. */
  assumesWith?(parameters: AnyParameterValues): SystemModel;
  readonly guarantees: {
    readonly safety: readonly Guarantee[];
    /** The name of a property, such as `progress` or `convergence`, is checked. Any other string is only a description. */
    readonly liveness: readonly (LivenessGuarantee | string)[];
  };
  readonly bugs: Readonly<Record<string, Bug>>;
  /** The supported workloads by name, each with the functions that it may use. */
  readonly serves: Readonly<Record<string, readonly string[]>>;
  readonly parameters: Parameters;
  /**
   * Server settings that the general campaign may randomize through the `settings` parameter, each with its
   * candidate values. No value may weaken a guarantee, and every supported version must accept it. A name such as
   * `param.padding` sets the system's parameter `padding` instead.
   */
  readonly tunables?: Readonly<Record<string, readonly (string | number)[]>>;
  /**
   * Parameter sets that the general campaign cycles through, such as topologies. Every set must keep the checked
   * guarantees. The first set gets the most runs.
   */
  readonly variants?: readonly Readonly<Record<string, string>>[];
  /** The failures that its documentation allows with these parameters. A campaign lists them apart from its findings. */
  weaknesses?(parameters: AnyParameterValues): readonly Weakness[];
  /** Its known bugs with these parameters. A campaign labels the findings that match, and still fails until they are accepted. */
  upstreamBugs?(parameters: AnyParameterValues): readonly UpstreamBug[];
  /**
   * A glob for the data files whose corruption the server claims to tolerate on a minority of nodes. The general
   * campaign flips bits in these files and truncates them.
   */
  readonly checksummedFiles?: string;
  /** Further experiments: flags of `momus test`, with what they show. */
  readonly tries?: readonly (readonly [flags: string, shows: string])[];
  /** The worlds in which it can be deployed; the first is the default. Default: `sim`, and `linux` with the actors as processes. */
  readonly worlds?: readonly [WorldKind, ...WorldKind[]];
  /**
   * The `import.meta.url` of the module that declares the system. The simulator loads that module again to run servers that
   * are Node.js programs. Not needed for a system in its own file.
   */
  readonly module?: string;
  /** The safety guarantees for these parameters and this workload. Default: `guarantees.safety`. */
  promises?(parameters: AnyParameterValues, workload: string): readonly Guarantee[];
  /** Liveness guarantees for these parameters, in addition to `guarantees.liveness`. */
  promisesInTime?(parameters: AnyParameterValues): readonly (LivenessGuarantee | LivenessProperty)[];
  /**
   * Whether starting its servers takes most of a run's CPU time, as on a JVM. In virtual time, 16 consecutive seeds then start them in the
   * same way and share a snapshot of that start.
   */
  readonly slowStart?: boolean;
  /** Narrows the code whose coverage is reported. Default: the server and its libraries. */
  readonly coverage?: CoverageSelection;
  /** The number of the first node. Default: 1. */
  readonly firstNode?: number;
  /** Names for the nodes, if they have different roles. */
  readonly nodeNames?: readonly NodeId[];
  /** Creates the deployment. Throws a `UsageError` for conflicting parameters. */
  deploy(options: DeployOptions): Deployment;
}

/** A deployment as its author writes it. `deploy` in `deploy.ts` adds its kind, which determines the world's implementation. */
export type Deployment = SimDeployment | ProcessDeployment | MessageDeployment;

/** Returns the worlds in which a system can be deployed. The first is the default. */
export function worldsOf({ worlds = ['sim', 'linux'] }: System): readonly [WorldKind, ...WorldKind[]] {
  return worlds;
}

/** The argument of `System.deploy`. */
export interface DeployOptions {
  /** The workload to serve. It matters because `read` means one thing for a set and another for accounts. */
  readonly workload: string;
  readonly bugs: ReadonlySet<string>;
  readonly parameters: AnyParameterValues;
  /** Whether the test changes the cluster's membership, which some servers must be configured for. */
  readonly changesMembers?: boolean | undefined;
  /** Set for the native runs of a campaign, whose nodes have loopback addresses on one machine, and get no faults that need a failover. */
  readonly isNative?: boolean | undefined;
  /** Container images pinned by an earlier run, by name. */
  readonly images?: Readonly<Record<string, string>> | undefined;
}

/** A system deployed as actors, together with its client. */
export interface SimDeployment {
  /** The supported numbers of nodes. If omitted, any number is supported, and the default is 5. */
  readonly nodes?: { readonly default: number; readonly min: number; readonly max: number };
  /** How many Byzantine nodes a cluster of this size tolerates. Only for Byzantine models. */
  bears?(nodes: number): number;
  /** Creates the actor of a node, at its first start and after each crash. */
  // biome-ignore lint/suspicious/noExplicitAny: each system has its own message type
  program(context: NodeContext<any>): NodeProgram<any, any>;
  /** Creates a client. */
  client(context: ClientContext): Client;
  /** Whether the actors implement `onMember`, so that nodes can join and leave the running cluster. */
  readonly changesMembers?: boolean;
}

/** A simulated client's interface to the world. */
export interface ClientContext {
  /** Unique among all clients of the run, including earlier processes of the same thread. */
  readonly id: NodeId;
  readonly process: number;
  readonly nodes: readonly NodeId[];
  readonly random: RandomStream;
  /**
   * Sends a request and waits for the response, which may never come; the controller applies a timeout.
   * Rejects with a `ConnectionError` if the node's process is dead or dies meanwhile.
   */
  request(node: NodeId, query: unknown): Promise<unknown>;
  sleep(delay: Nanos): Promise<void>;
}

/**
 * The code that counts in a server's coverage. An entry is a package, a directory or a file. It may be any run of whole components
 * of the package or the path, and `*` matches within a component.
 */
export interface CoverageSelection {
  /** Default: all code. Included code counts as the server's own. */
  readonly include?: readonly string[] | undefined;
  readonly exclude?: readonly string[] | undefined;
}
