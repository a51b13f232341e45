// The servers that a test can start by name, and how projects refer to them.

interface Server {
  readonly port: number;
  readonly image: RegExp;
  readonly scheme: RegExp;
  /** Matches the names of its variables. */
  readonly variable: RegExp;
  /** Its npm and Python clients. */
  readonly drivers: readonly string[];
  /** Returns the arguments that select another port. */
  readonly portFlags?: (port: number) => readonly string[];
}

export type ServerName = 'postgres' | 'mysql' | 'mongodb' | 'redis' | 'mqtt';

export const SERVERS: Readonly<Record<ServerName, Server>> = {
  postgres: {
    port: 5432,
    image: /postgres|postgis|pgvector|timescale/,
    scheme: /^postg/,
    variable: /^PG|POSTGRES/,
    drivers: [
      'pg',
      'postgres',
      'pg-promise',
      'slonik',
      '@fastify/postgres',
      'psycopg',
      'psycopg2',
      'psycopg2-binary',
      'asyncpg',
    ],
    portFlags: (port) => ['-p', String(port)],
  },
  mysql: {
    port: 3306,
    image: /mysql|mariadb|percona/,
    scheme: /^(mysql|mariadb)/,
    variable: /MYSQL|MARIA/,
    drivers: ['mysql', 'mysql2', 'mariadb', '@fastify/mysql', 'pymysql', 'mysqlclient', 'aiomysql'],
    portFlags: (port) => [`--port=${port}`],
  },
  mongodb: {
    port: 27017,
    image: /^mongo(db.*)?$/,
    scheme: /^mongodb/,
    variable: /MONGO/,
    drivers: ['mongodb', 'mongoose', '@fastify/mongodb', 'pymongo', 'motor', 'mongoengine', 'beanie'],
    portFlags: (port) => [`--port=${port}`],
  },
  redis: {
    port: 6379,
    image: /redis|valkey/,
    scheme: /^(redis|valkey)/,
    variable: /REDIS|VALKEY/,
    drivers: ['redis', 'ioredis', 'bull', 'bullmq', 'koa-redis', 'connect-redis', '@fastify/redis'],
    portFlags: (port) => ['--port', String(port)],
  },
  mqtt: { port: 1883, image: /mosquitto/, scheme: /^mqtt/, variable: /MQTT/, drivers: [] },
};

/** The parts of a URL: scheme, user, password, host, port, path and query. */
export const URL_PARTS =
  /^([a-z][\w+]*):\/\/(?:([^:@/]*)(?::([^/]*))?@)?(\[::1?\]|[^:/?]+)(?::(\d+))?(\/[^?]*)?(.*)$/s;

/** Matches the names of the developer's own machine. */
export const LOCAL = /^(localhost|127\.0\.0\.1|0\.0\.0\.0|\[?::1?\]?)$/;

/** Returns the first server that satisfies a condition. */
export function serverWhere(matches: (server: Server) => boolean): ServerName | undefined {
  return (Object.keys(SERVERS) as ServerName[]).find((name) => matches(SERVERS[name]));
}

/** The server that a container image runs. */
export function serverOfImage(image: string): ServerName | undefined {
  const repository = image.split('/').at(-1)!.split(':')[0]!;
  return /admin|insight|commander|exporter|postgrest|backup/.test(repository)
    ? undefined
    : serverWhere((one) => one.image.test(repository));
}

/** The server that a connection URL refers to. */
export function serverOfUrl(url: string): ServerName | undefined {
  const scheme = URL_PARTS.exec(url)?.[1];
  return scheme === undefined ? undefined : serverWhere((one) => one.scheme.test(scheme));
}

/** Whether a server has accounts, databases that must be created, and migrations. */
export function isSql(server: ServerName): boolean {
  return server === 'postgres' || server === 'mysql';
}
