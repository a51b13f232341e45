import { DISK, THREAD_POOL } from '../../../../../checkers/serial/outcome.ts';
import type { Call, Delivery } from '../../../../core/protocols/call.ts';
import type { Contents } from '../../../../core/protocols/contents.ts';
import type { DatabaseLogin } from '../../../../core/world/interleaving.ts';
import type { Simulation } from '../../../sim/simulation.ts';
import type { StreamSocket } from '../../../sim/sockets/stream-socket.ts';
import type { CallerWatch } from './callers/caller-watch.ts';
import { watchConnection } from './connection-watch.ts';
import type { Databases } from './databases.ts';
import type { DiskListener } from './disk/disk-watch.ts';
import { PendingCall } from './pending-call.ts';
import { loadedProtocols } from './protocols.ts';
import { Receivers } from './receivers.ts';

/** A message that a host has accepted. */
export interface HostDelivery extends Delivery {
  readonly from: string;
  readonly to: string;
  hasArrived(): boolean;
  readonly client: StreamSocket;
  readonly server: StreamSocket;
}

/** Reports the calls that programs make to other programs, to their disks and to Node's thread pool. */
export class CallWatch {
  onCall: ((call: PendingCall) => void) | undefined;
  /** Set in a run that looks for source lines. */
  callers: CallerWatch | undefined;
  /** Once it is set, it receives the databases and the disks that are found later. */
  databases: Databases | undefined;
  deliveries: HostDelivery[] = [];
  readonly receivers = new Receivers();
  /** The databases that clients have logged in to, by their keys. */
  readonly logins = new Map<string, DatabaseLogin>();
  /** The hosts and the processes that have connected to a database. */
  readonly databaseClients = new Set<string | object | null>();
  /** Descriptions of the traffic that cannot be decoded, and of the effects that traffic does not show. */
  readonly opaque = new Set<string>();
  /** The state of the watched disks, by host. */
  readonly disks = new Map<string, Contents>();
  /** See `DiskContext.journals`. */
  readonly journals = new Set<string>();
  /** The connections on which the test sends its operations. */
  readonly testConnections = new WeakSet<object>();
  /** The connections that database servers may not have accepted yet, and the programs of those that they have. */
  private databaseSockets: StreamSocket[] = [];
  private readonly databasePrograms = new Set<string | object>();
  /** The processes that have logged in to a database on their own host. */
  private readonly localClients = new Set<object | null>();
  private readonly sim: Simulation;

  constructor(sim: Simulation) {
    this.sim = sim;
  }

  watch(client: StreamSocket, server: StreamSocket): void {
    const [from, to] = [client.host.name, server.host.name];
    const isOfSystem = () => !this.testConnections.has(client);
    let isToDatabase = false;
    watchConnection(this.sim, client, server, {
      onCall: (call) => {
        if (!isOfSystem()) return;
        this.watchFiles(from);
        this.receivers.onCall(call, isToDatabase);
        this.report(call);
      },
      onLogin: ({ name, contents }, login) => {
        if (contents === undefined) return undefined;
        isToDatabase = true;
        const key = `${to} ${server.local.port} ${login.database}`;
        if (!this.logins.has(key))
          this.logins.set(key, { key, protocol: name, host: to, ...server.local, login });
        this.databaseClients.add(from).add(processOf(client));
        if (from === to) this.localClients.add(processOf(client));
        this.addDatabaseServer(server);
        return this.databases?.beforeUse(this.logins.get(key)!, client);
      },
      onDelivery: (delivery, hasArrived) => {
        // A copy would read `mayBeQuery` before the response is complete.
        if (isOfSystem())
          this.deliveries.push(Object.assign(delivery, { from, to, client, server, hasArrived }));
      },
      onHiddenEffect: (effect) => this.opaque.add(`${effect} on ${to}`),
      onOpaque: (reason) =>
        isOfSystem() && this.opaque.add(`the data that ${from} sends to ${to}, because ${reason}`),
    });
  }

  /** Also reports the calls that the programs of a host make to its disk and to the thread pool. */
  watchFiles(host: string): void {
    const { traffic } = this.sim.machines.get(host)!;
    traffic.jobGate ??= (name, owner, finish) => this.reportJob(host, name, owner, finish);
    if (this.disks.has(host)) return;
    const reported = new WeakMap<Call, PendingCall>();
    const listener: DiskListener = {
      ignores: (process) => {
        if (!this.isDatabaseServer(host, process)) return false;
        if (this.localClients.has(process))
          this.opaque.add(
            `the files of a service on ${host}, because its database runs as the same program; give the database its own host`,
          );
        return true;
      },
      onCall: ({ call, owner, isSynchronous, hold, fail }) => {
        const source = {
          from: host,
          to: DISK,
          owner,
          channel: undefined,
          isHttp: false,
          isShared: false,
          isSynchronous,
        };
        const controls = {
          hold: (part?: string) => (part === undefined ? hold() : undefined),
          fail,
          loseResponse: fail,
        };
        reported.set(call, new PendingCall([call], source, controls));
        this.report(reported.get(call)!);
      },
      onResult: (call, result) => reported.get(call)?.addResult(call, result),
    };
    const { contents } = new (loadedProtocols().DiskWatch)(this.sim, host, listener, this.journals);
    this.disks.set(host, contents);
    void this.databases?.addDisk(host, contents);
  }

  /** The files of a database server are its own business, also if it shares its host. `server` is its end of a connection. */
  addDatabaseServer(server: StreamSocket): void {
    this.databaseSockets = this.databaseSockets.filter((socket) => {
      const process = processOf(socket);
      if (process !== null) this.databasePrograms.add(programOf(socket.host.name, process));
      return process === null && socket.isOpen;
    });
    this.databaseSockets.push(server);
  }

  private isDatabaseServer(host: string, process: object): boolean {
    const program = programOf(host, process);
    const hasAccepted = (socket: StreamSocket) =>
      programOf(socket.host.name, processOf(socket) ?? socket) === program;
    return this.databasePrograms.has(program) || this.databaseSockets.some(hasAccepted);
  }

  private report(call: PendingCall): void {
    this.callers?.onCall(call);
    this.onCall?.(call);
  }

  private reportJob(host: string, name: string, owner: object, finish: () => void): boolean {
    const text = name.replace(/Job$/, '');
    const call: Call = { text, pattern: text, effect: 'none', reads: [], writes: [], locks: [] };
    const source = { from: host, to: THREAD_POOL, owner, channel: undefined, isHttp: false, isShared: false };
    let isHeld = false;
    const hold = () => {
      isHeld = true;
      return (sends: boolean) => sends && finish();
    };
    this.report(new PendingCall([call], source, { hold, fail() {}, loseResponse() {} }));
    return isHeld;
  }
}

/** The simulated or traced process that has opened or accepted a connection. */
export function processOf({ user, owner }: StreamSocket): object | null {
  return user?.process ?? owner;
}

/** Identifies a simulated process, or all traced processes of a host that run the same executable. */
function programOf(host: string, process: { readonly program?: unknown }): string | object {
  return typeof process.program === 'string' ? `${host} ${process.program}` : process;
}
