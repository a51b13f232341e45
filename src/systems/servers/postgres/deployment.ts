import { type DeployOptions, ownSettings, type ProcessDeployment, UsageError } from '../toolkit.ts';
import type { ClusterOptions } from './options.ts';
import type { Settings } from './parameters.ts';
import { patroniDeployment } from './patroni.ts';
import { singleDeployment } from './single.ts';
import { streamingDeployment } from './streaming.ts';

/** The prefix of settings that are storage parameters of the workload's tables. */
const OF_TABLES = 'table.';

/** At each start, PostgreSQL opens and closes this many descriptors to test the limit. The default of 1,000 takes 3,000 ptrace stops. */
const FEW_FILES = { max_files_per_process: '128' };

export function postgresDeployment({
  workload,
  parameters,
  legacyClients,
  defaultFileLimit,
}: DeployOptions): ProcessDeployment {
  const { isolation, replication, 'standby-reads': readsStandbys } = parameters as Settings;
  if (readsStandbys && (replication !== 'streaming' || workload !== 'sql'))
    throw new UsageError('postgres: standby-reads needs --param replication=streaming and --workload sql');
  const own = ownSettings(parameters);
  const options: ClusterOptions = {
    isolation,
    workload,
    settings: {
      ...(!defaultFileLimit && FEW_FILES),
      ...Object.fromEntries(own.filter(([name]) => !name.startsWith(OF_TABLES))),
    },
    storage: Object.fromEntries(
      own.flatMap(([name, value]) =>
        name.startsWith(OF_TABLES) ? [[name.slice(OF_TABLES.length), value]] : [],
      ),
    ),
    readsStandbys,
    failsOver: replication === 'async' || replication === 'sync',
  };
  if (options.failsOver) return patroniDeployment(options, replication === 'sync');
  return replication === 'streaming'
    ? streamingDeployment(options)
    : singleDeployment(options, legacyClients);
}
