import type { LegacyLogin } from '../../../../../core/world/interleaving.ts';
import type { StreamSocket } from '../../../../sim/sockets/stream-socket.ts';
import { loginIn } from './postgres-contents.ts';
import { commandsIn } from './redis-contents.ts';

/** Finds the databases of a run by watching their clients log in. */
export class Logins {
  /** The hosts that have a database, and those that have connected to one. */
  readonly servers = new Set<string>();
  readonly clients = new Set<string>();
  private readonly byDatabase = new Map<string, LegacyLogin>();

  get all(): LegacyLogin[] {
    return [...this.byDatabase.values()];
  }

  /**
   * Returns a function that inspects each write on a connection, and returns the connection's protocol once it is known. It calls `onUse`
   * for each write that logs in to a database or has a command for one.
   */
  watch(
    client: StreamSocket,
    server: StreamSocket,
    onUse: (login: LegacyLogin) => void,
  ): (bytes: Buffer) => LegacyLogin['protocol'] | undefined {
    let protocol: LegacyLogin['protocol'] | undefined;
    const commands: string[][] = [];
    const add = (name: string, login: LegacyLogin['login']) => {
      const host = server.host.name;
      const key = `${host} ${server.local.port} ${name}`;
      this.servers.add(host);
      this.clients.add(client.host.name);
      if (!this.byDatabase.has(key))
        this.byDatabase.set(key, { key, protocol: protocol!, host, ...server.local, login });
      onUse(this.byDatabase.get(key)!);
    };
    return (bytes) => {
      const postgres = protocol === undefined ? loginIn(bytes) : undefined;
      if (postgres !== undefined) {
        protocol = 'postgres';
        add(postgres[1]!, [postgres]);
      }
      for (const [word = '', ...args] of (protocol !== 'postgres' && commandsIn(bytes)) || []) {
        const name = word.toUpperCase();
        protocol = 'redis';
        if (name === 'HELLO' && /^auth$/i.test(args[1] ?? '')) commands.push(args.slice(1, 4));
        else if (name === 'AUTH' || name === 'SELECT') commands.push([name, ...args]);
        else if (!/^(HELLO|CLIENT|INFO|PING)$/.test(name))
          add(commands.findLast(([command]) => command === 'SELECT')?.[1] ?? '0', [...commands]);
      }
      return protocol;
    };
  }
}
