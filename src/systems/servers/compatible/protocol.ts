import type { Login } from '../shared/sql/login.ts';
import type { Cluster, DeployOptions, NodeLocation, ProcessDeployment, System } from '../toolkit.ts';

/** The settings with which a protocol's clients reach a user's server. */
export interface Access {
  readonly login: Login | undefined;
  /** Finds the node to which a client of `node` must send its writes. */
  primary(node: NodeLocation, nodes: readonly NodeLocation[]): Promise<NodeLocation>;
}

/** The parts of a system that depend only on its wire protocol. */
export interface Protocol extends Pick<System, 'serves' | 'guarantees' | 'promises' | 'parameters'> {
  /** Whether the protocol supports the `login` option. */
  readonly hasLogin: boolean;
  deploy(
    options: DeployOptions,
    access: Access,
  ): Pick<
    ProcessDeployment,
    'npm' | 'defaults' | 'ready' | 'leads' | 'newClient' | 'api' | 'repeatsStopSignal'
  > & {
    /** Creates the tables or collections, once the nodes are ready. */
    createSchema?(cluster: Cluster): Promise<void>;
  };
}
