import type { NodeId } from '../../../../core/faults/fault.ts';
import type { NodeSite } from '../../../../core/world/process-deployment.ts';

/** Task of the control process, as plain data. */
export interface ControlTask {
  /** Absolute path of the module that declares the system. */
  readonly module: string;
  readonly system: string;
  readonly workload: string;
  readonly bugs: readonly string[];
  readonly parameters: Readonly<Record<string, unknown>>;
  readonly nodes: readonly NodeSite[];
  /** Whether to poll the nodes for leaders. */
  readonly watchesLeaders: boolean;
  /** Whether nodes leave the cluster and join it again. */
  readonly changesMembers: boolean;
  /** Seed of the clients' random numbers. */
  readonly seed: string;
  /** Time limit of an operation, ns. */
  readonly timeout: number;
  /** As in the semantics of the run. */
  readonly ignoresStackTraces: boolean;
  readonly legacyClients: boolean;
  readonly legacyOperations: boolean;
  readonly defaultFileLimit: boolean;
  readonly unlimitedWork: boolean;
}

/** An error as plain data, to cross from one realm to another. */
export interface PlainError {
  readonly name: string;
  readonly message: string;
  readonly stack: string;
  readonly cause?: PlainError | undefined;
}

/** Callback of a call: gets the JSON of a `PlainError`, or null and the JSON of the answer. */
export type Done = (error: string | null, answer?: string) => void;

/**
 * Functions of the simulation that the control process calls. Arguments and answers are strings, booleans or functions, since
 * objects and promises belong to the realm that made them.
 */
export interface SimulationCalls {
  /** JSON of a `ControlTask`. */
  readonly task: string;
  /** To be called once the system is loaded. */
  ready(control: ControlCalls): void;
  /** Writes a file below a node's home and syncs it. */
  write(node: NodeId, path: string, content: string): void;
  /** Starts processes, given as the JSON of a list of `ServerProcess`. */
  start(node: NodeId, processes: string): void;
  kill(node: NodeId): boolean;
  /** Sends SIGTERM to the node's servers. */
  terminate(node: NodeId): void;
  /** Whether a server that got SIGTERM still runs. */
  isStopping(node: NodeId): boolean;
  isAlive(node: NodeId): boolean;
  isPaused(node: NodeId): boolean;
  /** Crash-stop: nothing is started on it again. */
  isGone(node: NodeId): boolean;
  /** Runs a command to its end. `how`: JSON of `CommandOptions`; `ended`: that of an `EndedCommand`. */
  run(node: NodeId, command: string, how: string, done: (ended: string) => void): void;
  /** Output of a server since its last start. */
  printed(node: NodeId, process: string): string;
  /** Injected fault that explains why servers of this node end; empty if there is none. */
  explains(node: NodeId): string;
  /** Reports the nodes that believe themselves leader, as a JSON list. */
  leads(nodes: string): void;
  /** Records an `Observation`, given as JSON. */
  report(observation: string): void;
}

export interface EndedCommand {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** End of a server that ended by itself. */
export interface EndedServer {
  readonly process: string;
  readonly code: number;
  /** Uncaught exception. */
  readonly error?: PlainError | undefined;
}

/** Functions of the control process that the simulation calls. */
export interface ControlCalls {
  bootstrap(done: Done): void;
  /** Starts crashed nodes again, and reports those that don't come back. */
  recover(done: Done): void;
  start(node: NodeId): void;
  /** Makes a node join or leave the cluster. Answers with the outcome for the history. */
  want(node: NodeId, isMember: boolean, done: Done): void;
  /** Begins a `MaintenanceFault`, given as JSON. Answers with the outcome for the history. */
  maintain(fault: string, done: Done): void;
  /** Answers with a list of `IntegrityResult`. */
  checkIntegrity(done: Done): void;
  /** Answers whether the node has left the cluster, so that it must not be started. */
  hasLeft(node: NodeId, done: Done): void;
  /** Keeps the supervisor from restarting the node's processes, which a fault has ended. */
  killed(node: NodeId): void;
  /** Takes the end of a server, given as the JSON of an `EndedServer`. */
  exited(node: NodeId, end: string): void;
  /** Makes a client with this number and opens it. */
  open(client: number, process: number, node: NodeId, done: Done): void;
  /** Performs an `Invocation`, given as JSON. Answers with a `Completion`. */
  invoke(client: number, operation: string, done: Done): void;
  close(client: number, done: Done): void;
}
