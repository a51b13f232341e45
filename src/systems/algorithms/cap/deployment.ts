import type { ParameterValues } from '../../../core/world/parameters.ts';
import type { DeployOptions, SimDeployment } from '../../../core/world/system.ts';
import type { QuorumOptions } from '../quorum-register/options.ts';
import { QuorumNode } from '../quorum-register/program.ts';
import { requestClient } from '../shared/request-client.ts';
import type { PARAMETERS } from './parameters.ts';

/**
 * A register replicated on every node, with majority quorums and read write-back (Attiya, Bar-Noy and Dolev 1995). The
 * AP and CP variants differ only in `tooFew`, the behaviour of a node that cannot reach a majority.
 */
export function capRegister(
  { bugs, parameters }: DeployOptions,
  tooFew: QuorumOptions['tooFew'],
): SimDeployment {
  const values = parameters as ParameterValues<typeof PARAMETERS>;
  const options: QuorumOptions = { ...values, bugs, replicas: 0, r: 0, w: 0, writeBack: true, tooFew };
  return { program: (context) => new QuorumNode(context, options), client: requestClient };
}
