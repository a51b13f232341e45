import type { ApiCaveat, ApiRequest, Contents } from '../../../histories/compared-operations.ts';
import type { NodeId } from '../faults/fault.ts';
import type { NodeLocation } from './node-location.ts';
import type { AnyParameterValues } from './parameters.ts';
import type { RandomStream } from './random.ts';

/** The workload that uses a `ServerApi`. */
export const COMPARE = 'compare';

/** The extra node of that workload: a single server that no fault hits. */
export const REFERENCE: NodeId = 'reference';

export const API_CHECKS = ['reference', 'replicas', 'restart'] as const;

/**
 * A comparison of the workload `compare`. `reference`: with one client, responses and contents equal those of a single node without
 * faults. `replicas`: after recovery, all nodes have the same contents. `restart`: a clean restart changes nothing.
 */
export type ApiCheck = (typeof API_CHECKS)[number];

/**
 * Describes a server's API for the workload `compare`. The deployment's client receives each request as `{ f: 'request', value }`.
 * It returns `ok` with any response that the state determines, including a rejection, which has the field `error`. Fields whose
 * names begin with `_` are not compared.
 */
export interface ServerApi {
  /** The names of the commands, or a function that reads their descriptions from a server. */
  readonly commands:
    | readonly string[]
    | ((node: NodeLocation, nodes: readonly NodeLocation[]) => Promise<Readonly<Record<string, unknown>>>);
  /** Generates requests without end. */
  requests(context: RequestContext): Iterator<ApiRequest>;
  /**
   * Reads all state of one node that can affect a response. A replica must wait or reject until it has every acknowledged
   * request. A final dump is not compared with the reference node, so it may include IDs and times that the cluster has generated.
   */
  dump(node: NodeLocation, nodes: readonly NodeLocation[], isFinal?: boolean): Promise<Contents>;
  /**
   * Resolves once no request of a closed client can take effect any more, and those that have are durable. Without it, a difference
   * after an indeterminate request counts only if all nodes have been killed since.
   */
  fence?(node: NodeLocation, nodes: readonly NodeLocation[]): Promise<void>;
  /** Formats a request in the syntax of the server's own tools. Default: JSON. */
  format?(request: ApiRequest): string;
  /**
   * Reads the server's own list of settings, each with values for native runs to draw. They are passed in the parameter `settings`. Leave
   * out those that waive a guarantee. A run is skipped if the server rejects its settings.
   */
  settings?(
    node: NodeLocation,
    nodes: readonly NodeLocation[],
  ): Promise<Readonly<Record<string, readonly (string | number)[]>>>;
  /** The comparisons that the server's settings guarantee. Default: all. */
  readonly checks?: readonly ApiCheck[];
  /** Turns the differences that these caveats may explain into blind spots. */
  readonly caveats?: readonly ApiCaveat[];
  /** Describes the state that neither dumps nor responses show. A pass lists it. */
  readonly uncompared?: readonly string[];
  /** The parameters that deploy the system on a single node, if it needs any. */
  readonly referenceParameters?: AnyParameterValues;
}

/** The argument of `ServerApi.requests`. */
export interface RequestContext {
  readonly random: RandomStream;
  /** The commands that this run has enabled: a random subset, which is never empty. */
  readonly commands: readonly string[];
  /** The descriptions of all commands, by name. They are null if `ServerApi.commands` is a list. */
  readonly descriptions: Readonly<Record<string, unknown>>;
  /** Whether a reference node repeats the requests. Each request must then be atomic, and have a deterministic effect. */
  readonly hasReference: boolean;
  /** Whether to also draw boundary values and rare commands. Half of the native runs set it, since they are cheap enough to waste requests. */
  readonly isWide?: boolean | undefined;
  /** The latest response to each command that was not a rejection, for IDs, revisions and cursors. It is updated during the run. */
  readonly responses: ReadonlyMap<string, unknown>;
}
