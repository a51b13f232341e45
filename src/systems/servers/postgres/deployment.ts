import { withLongTransactions } from '../shared/sql/long-transactions.ts';
import { type DeployOptions, ownSettings, type ProcessDeployment, UsageError } from '../toolkit.ts';
import type { ClusterOptions } from './options.ts';
import type { Settings } from './parameters.ts';
import { patroniDeployment, primaryBy } from './patroni.ts';
import { tablesUsedBy } from './server.ts';
import { openSession } from './session.ts';
import { firstNode, singleDeployment } from './single.ts';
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
  const deployment = options.failsOver
    ? patroniDeployment(options, replication === 'sync')
    : replication === 'streaming'
      ? streamingDeployment(options)
      : singleDeployment(options, legacyClients);
  const primary = options.failsOver ? primaryBy : firstNode;
  return withLongTransactions(deployment, parameters, {
    connect: async (node, nodes) => openSession(await primary(node, nodes)),
    connectTo: ({ address }) => openSession(address),
    begins: ['REPEATABLE READ', 'SERIALIZABLE'].map((level) => [`BEGIN ISOLATION LEVEL ${level}`]),
    tables: () => tablesUsedBy(workload),
  });
}
