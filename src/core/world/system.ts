import type { NodeId } from '../faults/fault.ts';
import type { Client } from './client.ts';
import type { Guarantee } from './guarantee.ts';
import type { LivenessGuarantee } from './liveness.ts';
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
  /** Workload that shows it. */
  readonly workload: string;
  /** Nemeses under which it shows, as on the command line: `partition:kinds=halves+ring`. */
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

/** A system under test. Plain data but for `deploy`. */
export interface System {
  readonly name: string;
  readonly about: string;
  readonly lecture: Lecture;
  /** An explanation of how it works and why that is enough, in a few paragraphs for readers who know the lecture. */
  readonly how: readonly string[];
  /** The papers that it follows: authors, title, place and year. */
  readonly sources: readonly string[];
  /** The weakest system model within which its guarantees hold. */
  readonly assumes: SystemModel;
  /** The system model that it assumes with these parameters, where that is not always `assumes`. */
  assumesWith?(parameters: AnyParameterValues): SystemModel;
  readonly guarantees: {
    readonly safety: readonly Guarantee[];
    /** A sentence stands for a promise that no checker judges. */
    readonly liveness: readonly (LivenessGuarantee | string)[];
  };
  readonly bugs: Readonly<Record<string, Bug>>;
  /** The functions that each workload may use, by the names of workloads. */
  readonly serves: Readonly<Record<string, readonly string[]>>;
  readonly parameters: Parameters;
  /** Further experiments: flags of `momus test`, with what they show. */
  readonly tries?: readonly (readonly [flags: string, shows: string])[];
  /** Worlds in which it can be deployed; the first is the default. Absent: the simulator, and the linux world with the same programs as processes. */
  readonly worlds?: readonly [WorldKind, ...WorldKind[]];
  /**
   * The module that declares it, as `import.meta.url` says: servers that are Node programs can run in the simulator, where their system is
   * loaded a second time. Not needed for a system in a file of its own.
   */
  readonly module?: string;
  /** Its guarantees for the clients of a workload with these parameters, where these are not always `guarantees.safety`. */
  promises?(parameters: AnyParameterValues, workload: string): readonly Guarantee[];
  /** The promises in time that it gives with these parameters besides `guarantees.liveness`. */
  promisesInTime?(parameters: AnyParameterValues): readonly LivenessGuarantee[];
  /** The number of its first node, where programs count on another than 1. */
  readonly firstNode?: number;
  /** The names of its nodes, where each has a part of its own. */
  readonly nodeNames?: readonly NodeId[];
  /** Throws a `UsageError` for parameters that exclude each other. */
  deploy(options: DeployOptions): Deployment;
}

/** A deployment as its author writes it. `deploy` in `deploy.ts` adds its kind, by which worlds are chosen. */
export type Deployment = SimDeployment | ProcessDeployment | MessageDeployment;

/** The worlds in which a system can be deployed; the first is the default. */
export function worldsOf({ worlds = ['sim', 'linux'] }: System): readonly [WorldKind, ...WorldKind[]] {
  return worlds;
}

export interface DeployOptions {
  /** The workload that it will serve, because `read` means one thing for a set and another for accounts. */
  readonly workload: string;
  readonly bugs: ReadonlySet<string>;
  readonly parameters: AnyParameterValues;
  /** Whether nodes will leave the cluster and join it again, for which some servers must be set up. */
  readonly changesMembers?: boolean | undefined;
  /** Container images that an earlier run used, and this one is to use as well, by their names. */
  readonly images?: Readonly<Record<string, string>> | undefined;
}

/** Node programs for the simulator, and their client. They run wherever a host gives them their contexts. */
export interface SimDeployment {
  /** Numbers of nodes on which it runs; absent: any, with 5 as the default. */
  readonly nodes?: { readonly default: number; readonly min: number; readonly max: number };
  /** Number of Byzantine nodes that it tolerates among so many; only where its model has them. */
  bears?(nodes: number): number;
  /** Makes the program of a node, at its first start and after each crash. */
  // biome-ignore lint/suspicious/noExplicitAny: each system has a message type of its own
  program(context: NodeContext<any>): NodeProgram<any, any>;
  client(context: ClientContext): Client;
  /** Whether nodes can join and leave while the cluster goes on: its programs have `onMember`. */
  readonly changesMembers?: boolean;
}

/** Everything that a client can see or do. */
export interface ClientContext {
  /** Unique among all clients of the run, also those of earlier processes of the same thread. */
  readonly id: NodeId;
  readonly process: number;
  readonly nodes: readonly NodeId[];
  readonly random: RandomStream;
  /**
   * Sends a request and waits for the answer, which may never come; the controller has a time-out. Rejects with a `ConnectionError` when the
   * node's process is dead or dies meanwhile.
   */
  request(node: NodeId, query: unknown): Promise<unknown>;
  sleep(delay: Nanos): Promise<void>;
}
