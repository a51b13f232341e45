import type { ProcessDeployment } from '../../../core/world/process-deployment.ts';
import type { DeployOptions } from '../../../core/world/system.ts';
import type { Settings } from './parameters.ts';
import { patroniDeployment } from './patroni.ts';
import { singleDeployment } from './single.ts';

export function postgresDeployment({
  workload,
  parameters,
  legacyClients,
}: DeployOptions): ProcessDeployment {
  const { isolation, replication } = parameters as Settings;
  const options = { isolation, workload };
  return replication === 'none'
    ? singleDeployment(options, legacyClients)
    : patroniDeployment(options, replication === 'sync');
}
