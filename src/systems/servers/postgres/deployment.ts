import { withLongTransactions } from '../shared/sql/long-transactions.ts';
import { type DeployOptions, ownSettings, type ProcessDeployment, UsageError } from '../toolkit.ts';
import { forComparison } from './comparison.ts';
import type { ClusterOptions } from './options.ts';
import type { Settings } from './parameters.ts';
import { patroniDeployment, patroniPrimary, patroniWithRoles } from './patroni.ts';
import { tablesUsedBy } from './server.ts';
import { openSession } from './session.ts';
import { firstNode, singleDeployment } from './single.ts';
import { streamingDeployment } from './streaming.ts';
import { postgresTraffic } from './traffic.ts';

/** `table.fillfactor` is a storage parameter of the workload's tables, and `patroni.failsafe_mode` is a setting of Patroni. */
const PREFIX = /^(table|patroni)\./;

/**
 * Lowers the file limit. At each start, PostgreSQL tests the limit by opening and closing that many descriptors, which
 * takes 3,000 ptrace stops at the default of 1,000.
 */
const LOW_FILE_LIMIT = { max_files_per_process: '128' };

export function postgresDeployment(deployOptions: DeployOptions): ProcessDeployment {
  const { workload, parameters } = deployOptions;
  const {
    isolation,
    replication,
    'standby-reads': readsStandbys,
    'separate-etcd': separatesEtcd,
    age = 'new',
    'age-distance': distance,
  } = parameters as Settings;
  if (readsStandbys && (replication !== 'streaming' || workload !== 'sql'))
    throw new UsageError('postgres: standby-reads needs --param replication=streaming and --workload sql');
  const settingsOf = (owner?: string) =>
    Object.fromEntries(
      ownSettings(parameters)
        .filter(([name]) => PREFIX.exec(name)?.[1] === owner)
        .map(([name, value]) => [name.replace(PREFIX, ''), value]),
    );
  const options: ClusterOptions = {
    isolation,
    workload,
    settings: { ...LOW_FILE_LIMIT, ...settingsOf() },
    storage: settingsOf('table'),
    patroni: settingsOf('patroni'),
    age: age === 'new' ? undefined : { boundary: age, distance },
    readsStandbys,
    failsOver: replication === 'async' || replication === 'sync',
  };
  if (separatesEtcd && !options.failsOver)
    throw new UsageError('postgres: separate-etcd needs --param replication=async or sync');
  const deployment = options.failsOver
    ? (separatesEtcd ? patroniWithRoles : patroniDeployment)(options, replication === 'sync')
    : replication === 'streaming'
      ? streamingDeployment(options)
      : singleDeployment(options);
  const primary = options.failsOver ? patroniPrimary : firstNode;
  const served = workload === 'compare' ? forComparison(deployment, options) : deployment;
  const complete = withLongTransactions(served, deployOptions, {
    connect: async (node, nodes) => openSession(await primary(node, nodes)),
    connectTo: ({ address }) => openSession(address),
    begins: ['REPEATABLE READ', 'SERIALIZABLE'].map((level) => [`BEGIN ISOLATION LEVEL ${level}`]),
    tables: () => tablesUsedBy(workload),
  });
  return {
    ...complete,
    maintenance: { ...complete.maintenance, ...postgresTraffic(primary) },
  };
}
