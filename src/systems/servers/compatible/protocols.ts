import { etcdDeployment } from '../etcd/deployment.ts';
import { etcd } from '../etcd/etcd.ts';
import { MARIADB } from '../mariadb-galera/connection.ts';
import { createCollections } from '../mongodb/bootstrap.ts';
import { MongoClient } from '../mongodb/client.ts';
import { hello } from '../mongodb/commands.ts';
import { mongodb } from '../mongodb/mongodb.ts';
import type { Settings as MongoSettings } from '../mongodb/parameters.ts';
import { CLIENT_PORT as MONGO_PORT } from '../mongodb/topology.ts';
import { openSession as openMysql } from '../mysql/connection.ts';
import { mysqlDriver } from '../mysql/deployment.ts';
import { GENERATED_SQL as MYSQL_SQL } from '../mysql/generated-sql.ts';
import { mysql } from '../mysql/mysql.ts';
import type { Settings as MysqlSettings } from '../mysql/parameters.ts';
import { newClient as newPostgresClient } from '../postgres/clients.ts';
import { PG } from '../postgres/connection.ts';
import { GENERATED_SQL as POSTGRES_SQL } from '../postgres/generated-sql.ts';
import type { Settings as PostgresSettings } from '../postgres/parameters.ts';
import { postgres } from '../postgres/postgres.ts';
import { schemaFor } from '../postgres/server.ts';
import { openSession as openPostgres } from '../postgres/session.ts';
import { setIsolation } from '../shared/mysql/session.ts';
import { redisComparison } from '../shared/redis/api.ts';
import { RedisClient } from '../shared/redis/client.ts';
import { connect, IOREDIS, REDIS_PORT, withConnection } from '../shared/redis/connection.ts';
import { PARAMETERS as REDIS_PARAMETERS } from '../shared/redis/parameters.ts';
import { SqlClient } from '../shared/sql/client.ts';
import { sqlComparison } from '../shared/sql/generated/api.ts';
import { SQL_SCHEMA } from '../shared/sql/schema.ts';
import { runAll, withSession } from '../shared/sql/session.ts';
import { type NodeLocation, SECOND, type System } from '../toolkit.ts';
import { PrimaryLocator } from './primary-locator.ts';
import type { Protocol } from './protocol.ts';

/** Copies the workloads and safety guarantees of a built-in system, and the named parameters, which configure its clients. */
function inheritFrom(
  { serves, guarantees, promises, parameters }: System,
  ...parameterNames: readonly string[]
) {
  return {
    serves,
    guarantees: { safety: guarantees.safety, liveness: [] },
    ...(promises && { promises }),
    parameters: Object.fromEntries(parameterNames.map((name) => [name, parameters[name]!])),
  };
}

const POSTGRES: Protocol = {
  ...inheritFrom(postgres, 'isolation', 'judged-as'),
  hasLogin: true,
  deploy({ workload, parameters }, { login, primary }) {
    const { isolation } = parameters as PostgresSettings;
    const options = {
      isolation,
      workload,
      login,
      settings: {},
      storage: {},
      readsStandbys: false,
      failsOver: true,
    };
    const run = (node: NodeLocation, statements: readonly string[]) =>
      withSession(openPostgres(node.address, node.id, login), (session) => runAll(session, statements));
    return {
      npm: [PG],
      ready: (node) => run(node, ['SELECT 1']).then(() => true),
      createSchema: async ({ nodes }) => run(await primary(nodes[0]!, nodes), schemaFor(options).split('; ')),
      newClient: (context) =>
        newPostgresClient(context, options, async (node, nodes) => (await primary(node, nodes)).address),
      ...(workload === 'compare' &&
        sqlComparison(POSTGRES_SQL, {
          connect: async (node, nodes) =>
            openPostgres((await primary(node, nodes)).address, undefined, login),
        })),
    };
  },
};

const MYSQL: Protocol = {
  ...inheritFrom(mysql, 'isolation', 'judged-as'),
  hasLogin: true,
  deploy({ workload, parameters }, { login, primary }) {
    const setup = [setIsolation((parameters as MysqlSettings).isolation)];
    const run = (node: NodeLocation, statements: readonly string[]) =>
      withSession(openMysql(node, [], login), (session) => runAll(session, statements));
    return {
      npm: [MARIADB],
      ready: (node) => run(node, ['SELECT 1']).then(() => true),
      createSchema: async ({ nodes }) => run(await primary(nodes[0]!, nodes), SQL_SCHEMA),
      newClient: (context) =>
        new SqlClient(
          context,
          mysqlDriver(async (node) => openMysql(await primary(node, context.nodes), setup, login)),
        ),
      ...(workload === 'compare' &&
        sqlComparison(MYSQL_SQL, {
          connect: async (node, nodes) => openMysql(await primary(node, nodes), [], login),
        })),
    };
  },
};

const REDIS: Protocol = {
  serves: { register: ['read', 'write', 'cas'], set: ['add', 'read'], append: ['txn'], compare: ['request'] },
  guarantees: { safety: ['linearizable'], liveness: [] },
  parameters: { wait: REDIS_PARAMETERS.wait },
  hasLogin: false,
  deploy: ({ workload, parameters }, { primary }) => ({
    npm: [IOREDIS],
    repeatsStopSignal: true,
    ready: (node) => withConnection(node, REDIS_PORT, async (redis) => (await redis.ping()) === 'PONG'),
    newClient: (context) =>
      new RedisClient(context, new PrimaryLocator((node) => primary(node, context.nodes)), {
        wait: Number(parameters.wait),
        parts: 1,
      }),
    ...(workload === 'compare' &&
      redisComparison(async (node, nodes) => connect((await primary(node, nodes)).address))),
  }),
};

const ETCD: Protocol = {
  ...inheritFrom(etcd, 'reads', 'lease'),
  hasLogin: false,
  deploy(options) {
    const { ready, leads, newClient, api } = etcdDeployment(options);
    return { ready, ...(leads && { leads }), newClient, ...(api && { api }) };
  },
};

const MONGODB: Protocol = {
  ...inheritFrom(mongodb, 'write-concern', 'read-concern', 'txn-read-concern'),
  hasLogin: false,
  deploy({ workload, parameters }) {
    const settings = { ...parameters, topology: 'replica-set' } as MongoSettings;
    const helloOf = ({ address }: NodeLocation) => hello({ address, port: MONGO_PORT });
    return {
      // The timeout leaves time to retry a commit after an election.
      defaults: { rate: 20, concurrency: 5, settle: 20 * SECOND, timeout: 10 * SECOND },
      ready: (node) => helloOf(node).then(({ ismaster, secondary }) => ismaster || secondary === true),
      leads: async (node) => (await helloOf(node)).ismaster,
      createSchema: (cluster) => createCollections(cluster, settings.topology, workload),
      newClient: (context) => new MongoClient(context, settings, workload),
    };
  },
};

export const PROTOCOLS = {
  postgres: POSTGRES,
  mysql: MYSQL,
  redis: REDIS,
  etcd: ETCD,
  mongodb: MONGODB,
} as const;
