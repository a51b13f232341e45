import type { Container } from './declared-services.ts';
import { hardCodedLogin, hardCodedUrls } from './hard-coded.ts';
import type { ProjectFiles, Variables } from './project-files.ts';
import {
  isSql,
  LOCAL,
  SERVERS,
  type ServerName,
  serverOfImage,
  serverOfUrl,
  serverWhere,
  URL_PARTS,
} from './servers.ts';

/** A server that the test starts. */
export interface Database {
  /** Its host, unless it is local. */
  readonly name: string;
  readonly server: ServerName;
  readonly container?: Container;
  /** Set if it runs on the service's host, at this port, because no variable can redirect the project to another host. */
  localPort?: number;
  /** Whether a variable has its address. */
  isAddressed?: boolean;
  /** The databases and the accounts that the project uses, with their passwords. */
  readonly databases: Set<string>;
  readonly accounts: Map<string, string>;
}

/** The databases of a project. Call the methods in the order of their declaration. */
export class Databases {
  readonly all: Database[] = [];
  private readonly files: ProjectFiles;

  constructor(files: ProjectFiles, containers: readonly Container[]) {
    this.files = files;
    for (const container of containers) {
      const { name, image, environment } = container;
      const server = serverOfImage(image);
      if (server === undefined) {
        if (!/admin|insight|commander|mongo-express/.test(image))
          files.note(
            `The service ${name} (${image || 'built'}) is not started. If yours needs it, start it with start(...) or compose(...).`,
          );
        continue;
      }
      const value = (suffix: string) =>
        ['POSTGRES', 'MYSQL', 'MARIADB'].map((prefix) => environment[`${prefix}_${suffix}`]).find(Boolean);
      const database = this.add({ name, server, container });
      if (value('ROOT_PASSWORD')) database.accounts.set('root', value('ROOT_PASSWORD')!);
      const user = value('USER') ?? (server === 'postgres' ? 'postgres' : undefined);
      this.use(database, user, value('PASSWORD'), value('DB') ?? value('DATABASE'));
    }
  }

  /** Adds the databases whose URL on localhost is in a source file, unless that is merely the default of one of `variables`. */
  addHardCoded(variables: Variables): void {
    for (const url of hardCodedUrls(this.files, variables)) {
      const server = serverOfUrl(url)!;
      const [, , user, password, , port = SERVERS[server].port, name] = URL_PARTS.exec(url)!;
      const database =
        this.all.find((one) => one.server === server && one.localPort) ?? this.at('localhost', port, server)!;
      // A URL with a database for tests decides the port.
      if (database.localPort === undefined || /test/.test(url)) database.localPort = Number(port);
      if (!/[${]/.test(url)) this.use(database, user, server === 'mysql' ? password : '', name?.slice(1));
    }
  }

  /** Returns the variables that must change so that the project uses the test's databases. */
  redirect(variables: Variables): Variables {
    const changed: Record<string, string> = {};
    for (const [name, value] of Object.entries(variables))
      Object.assign(
        changed,
        serverOfUrl(value) ? { [name]: this.redirectUrl(name, value) } : this.redirectHost(name, variables),
      );
    return changed;
  }

  /** Adds the databases that only a driver among the dependencies suggests, and places those that no variable names. */
  addUnaddressed(): void {
    const { files } = this;
    for (const [server, { drivers }] of Object.entries(SERVERS) as [
      ServerName,
      (typeof SERVERS)[ServerName],
    ][]) {
      const isOwn = server === 'mongodb' && files.dependsOn('mongodb-memory-server');
      const isAlternative = server !== 'redis' && this.all.some((one) => isSql(one.server));
      if (
        !files.dependsOn(...drivers) ||
        isOwn ||
        isAlternative ||
        this.all.some((one) => one.server === server)
      )
        continue;
      this.add({ name: server, server });
      files.note(
        `The project has a driver for ${server}, but its address was not found. The test starts one on localhost; check the user and the database name.`,
      );
    }
    for (const database of this.all.filter(
      ({ isAddressed, localPort }) => !isAddressed && localPort === undefined,
    )) {
      const { server, container } = database;
      if (this.all.some((one) => one.server === server && one.localPort)) continue;
      const login = isSql(server) ? hardCodedLogin(files) : undefined;
      if (login !== undefined)
        this.use(database, login.user, server === 'mysql' ? login.password : '', login.database);
      database.localPort = login?.port ?? container?.published[0] ?? SERVERS[server].port;
    }
  }

  private redirectUrl(name: string, url: string): string {
    const [, scheme, user, password, host, port, path = '', query] = URL_PARTS.exec(url)!;
    const database = this.at(host!, port, serverOfUrl(url))!;
    const hasAccounts = isSql(database.server);
    database.isAddressed = true;
    this.use(database, user && decoded(user), password && decoded(password), decoded(path.slice(1)));
    if (/replicaSet/.test(query!))
      this.files.note(
        `${name} names a replica set. The test's MongoDB is standalone, so it has no transactions.`,
      );
    // The other servers of a test have no accounts, and none offers TLS.
    const login = hasAccounts && user ? `${user}${password === undefined ? '' : `:${password}`}@` : '';
    const options = query!
      .slice(1)
      .split('&')
      .filter((option) => option !== '' && !/^(ssl|tls|authSource|replicaSet|channel_binding)/i.test(option));
    const plainScheme = scheme!.replace(/^rediss$/, 'redis').replace('+srv', '');
    return `${plainScheme}://${login}${addressOf(database).join(':')}${path}${options.length > 0 ? `?${options.join('&')}` : ''}`;
  }

  /** Handles a variable such as `DB_HOST`, together with `DB_PORT`, `DB_USER` and the like. */
  private redirectHost(name: string, variables: Variables): Variables {
    const [, prefix, ending = ''] = /^(.*?)(?:HOST(?:NAME)?|SERVER)(_TEST)?$/.exec(name) ?? [];
    if (prefix === undefined) return {};
    const nameOf = (...kinds: string[]) =>
      kinds.flatMap((kind) => [prefix + kind + ending, prefix + kind]).find((one) => one in variables);
    const given = (...kinds: string[]) => variables[nameOf(...kinds) ?? ''];
    const port = given('PORT');
    const database = this.at(
      variables[name]!,
      port,
      this.serverOfVariable(name, port, given('TYPE', 'DIALECT', 'CLIENT', 'CONNECTION')),
    );
    if (database === undefined) return {};
    database.isAddressed = true;
    const password = nameOf('PASSWORD', 'PASS', 'PWD');
    this.use(
      database,
      given('USER', 'USERNAME'),
      variables[password ?? ''],
      given('DB', 'NAME', 'DATABASE', 'DB_NAME'),
    );
    for (const [other, value] of Object.entries(variables))
      if (
        /TEST/.test(other) &&
        /(DB|NAME|DATABASE)(_TEST)?$/.test(other) &&
        other.replace(/_?TEST_?/, '').startsWith(prefix) &&
        /^[\w-]+$/.test(value) &&
        !/USER|HOST/.test(other)
      )
        this.use(database, undefined, undefined, value);
    const [host, newPort] = addressOf(database);
    return {
      [name]: host,
      ...(port !== undefined && { [nameOf('PORT')!]: String(newPort) }),
      // Redis and MongoDB reject a password that they do not expect.
      ...(password !== undefined &&
        database.server !== 'postgres' && {
          [password]: database.server === 'mysql' ? variables[password]! : '',
        }),
    };
  }

  private serverOfVariable(name: string, port: string | undefined, dialect = ''): ServerName | undefined {
    const named = serverWhere(({ variable }) => variable.test(name));
    if (named !== undefined || !/(^|_)(DB|DATABASE|SQL|TYPEORM)_/.test(name)) return named;
    return (
      serverWhere(({ scheme }) => scheme.test(dialect)) ??
      serverWhere((one) => one.port === Number(port)) ??
      this.all.find(({ server }) => server !== 'redis' && server !== 'mqtt')?.server ??
      serverWhere(({ drivers }) => this.files.dependsOn(...drivers)) ??
      (this.files.dependsOn('sqlite3', 'better-sqlite3', 'mssql', 'tedious', 'oracledb')
        ? undefined
        : 'postgres')
    );
  }

  /** Finds the database at an address, and adds one if only that address mentions it. */
  private at(
    host: string,
    port: string | number | undefined,
    server: ServerName | undefined,
  ): Database | undefined {
    const candidates = this.all.filter((one) => server === undefined || one.server === server);
    const known =
      candidates.find(({ name }) => name === host) ??
      candidates.find(({ container }) => LOCAL.test(host) && container?.published.includes(Number(port)));
    return known ?? (server && (candidates[0] ?? this.add({ name: server, server })));
  }

  private add(database: Pick<Database, 'name' | 'server' | 'container'>): Database {
    this.all.push({ ...database, databases: new Set(), accounts: new Map() });
    return this.all.at(-1)!;
  }

  private use({ accounts, databases }: Database, user?: string, password = '', name?: string): void {
    if (user) accounts.set(user, password);
    if (name) databases.add(name);
  }
}

/** The host name and the port under which the service reaches a database. */
export function addressOf({ name, server, localPort }: Database): readonly [string, number] {
  return localPort === undefined ? [name, SERVERS[server].port] : ['127.0.0.1', localPort];
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
