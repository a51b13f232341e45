import { TESTER } from '../../../../../core/function-test/run/tester.ts';
import { MILLISECOND, type Nanos } from '../../../../../core/world/nanos.ts';
import type { Process } from '../../../../node/process/process.ts';
import type { Simulation } from '../../../../sim/simulation.ts';
import type { SocketUser } from '../../../../sim/sockets/socket-user.ts';
import type { StreamSocket } from '../../../../sim/sockets/stream-socket.ts';
import type { TestRequest } from '../../requests/request-log.ts';

/** The time after which a server has accepted a connection. */
export const ACCEPT_TIME: Nanos = 100 * MILLISECOND;

/** The beginnings of the connections whose requests Momus cannot read. */
const UNREADABLE = [
  ['\x16\x03', 'over TLS'],
  ['PRI *', 'with HTTP/2'],
] as const;

/** A connection of a command. */
type Connection = Pick<TestRequest, 'client' | 'server'>;

/**
 * The programs that a test runs to send its requests, such as a test runner or curl. A command may also contain the service, in the
 * client's process or in another, so a request is an operation only if its process is not serving one.
 */
export class ClientPrograms {
  hasRun = false;
  /** Descriptions of the requests that cannot be read. */
  readonly unreadable = new Set<string>();
  /** The hosts on which a command contains the service. Killing the service there would end the command. */
  readonly hostsWithService = new Set<string>();
  /** The other hosts to which a process with both tests and a service has sent requests between its operations. */
  readonly otherHosts = new Set<string>();
  private readonly sim: Simulation;
  private readonly simulated = new WeakMap<object, SocketUser>();
  /** The simulated processes of commands, as `HOST PID`. */
  private readonly pids = new Set<string>();
  /** The requests that were operations, by number, and those without a response. */
  private readonly operations = new Map<number, Connection>();
  private readonly open = new Set<Connection>();
  /** The processes that have served an operation of another process, and those that have served their own. */
  private readonly services = new WeakSet<object>();
  private readonly selfServing = new WeakSet<object>();
  /** The servers of the connections that services have opened during the open operations. */
  private called: StreamSocket[] = [];
  /** The held requests of clients that cannot be stopped. */
  private readonly unattended: StreamSocket[] = [];
  private hasSentMore = false;

  constructor(sim: Simulation) {
    this.sim = sim;
  }

  /** Whether a client has sent an operation. */
  get hasOperations(): boolean {
    return [...this.operations.keys()].some((number) => !this.isOfService(number));
  }

  /** Whether a client has gone on with its tests during a trial, as after a timeout. It may then have changed the data. */
  get hasGoneOn(): boolean {
    return this.hasSentMore || this.unattended.some(({ isOpen, orphan }) => !isOpen || orphan);
  }

  /** Receives each simulated process or thread before it runs. Returns whether it belongs to a command. */
  addProcess(process: Process): boolean {
    const { program, kernel, pid } = process;
    const parent = program.thread === undefined ? program.parent : pid;
    const isChild =
      parent !== undefined && (kernel.name === TESTER || this.pids.has(`${kernel.name} ${parent}`));
    const isOfCommand = isChild || program.isCommand === true;
    if (isOfCommand) this.pids.add(`${kernel.name} ${pid}`);
    this.simulated.set(process, {
      process,
      isOfCommand,
      get isServer() {
        return [...process.handles].some(({ isListening }) => isListening);
      },
      suspend: () => void process.pause(),
    });
    return isOfCommand;
  }

  userOf({ user, owner }: Pick<StreamSocket, 'user' | 'owner'>): SocketUser | undefined {
    return user ?? this.simulated.get(owner!);
  }

  /** Receives each new connection. Returns whether it may carry operations of a command. */
  onConnection(client: StreamSocket, server: StreamSocket): boolean {
    const user = this.userOf(client);
    if (!user?.isOfCommand || this.isServing(client)) {
      if (this.open.size > 0) this.called.push(server);
      return false;
    }
    let isFirst = true;
    client.addTap({
      onWrite: (bytes) => {
        const head = isFirst ? Buffer.from(bytes.subarray(0, 5)).toString('latin1') : '';
        const [, how] = UNREADABLE.find(([start]) => head.startsWith(start)) ?? [];
        if (how)
          this.unreadable.add(
            `the requests that ${client.host.name} sends to ${server.host.name}:${server.local.port} ${how}`,
          );
        isFirst = false;
      },
      onReceive() {},
    });
    return true;
  }

  /** Whether a request of a command is one of its tests, and not a call of a service or the callback of a mock. */
  isOperation({ client, server }: Connection): boolean {
    const { process } = this.userOf(client)!;
    const isElsewhere = server.host !== client.host && this.selfServing.has(process);
    const isCallback = this.open.size > 0 && this.called.some((one) => this.userOf(one)?.process === process);
    if (isElsewhere && this.open.size === 0) this.otherHosts.add(server.host.name);
    return !isElsewhere && !isCallback && !this.isServing(client);
  }

  /** Receives every operation that is a request, also those of the test's own process. Returns the function to call at its end. */
  begin(number: number, request: Connection): () => void {
    if (this.userOf(request.client)?.isOfCommand) this.operations.set(number, request);
    this.open.add(request);
    return () => {
      this.addService(request);
      this.open.delete(request);
      if (this.open.size === 0) this.called = [];
    };
  }

  /** Whether an operation has turned out to be a call that a service made before its first request. */
  isOfService(number: number): boolean {
    const { client } = this.operations.get(number) ?? {};
    return client !== undefined && this.services.has(this.userOf(client)!.process);
  }

  /** Keeps the client of a held request from noticing the trial. `isLate` is set if the trial has already begun. */
  suspend(request: Connection, isLate: boolean): void {
    const { client, server } = request;
    client.directions[1]!.hold();
    this.addServiceLater(request);
    this.sim.at(this.sim.now + ACCEPT_TIME, () => {
      const [sender, receiver] = [this.userOf(client)!, this.userOf(server)];
      const isServedByOtherThread = receiver !== sender && receiver?.process === sender.process;
      if (isServedByOtherThread || !sender.isServer) return sender.suspend();
      this.unattended.push(client);
      this.hasSentMore ||= isLate;
    });
  }

  /** Notes the server of a held request, once that has accepted it. */
  addServiceLater(request: Connection): void {
    this.sim.at(this.sim.now + ACCEPT_TIME, () => this.addService(request));
  }

  /** Whether the process that opens a connection does so as a service. */
  private isServing(client: StreamSocket): boolean {
    const { process } = this.userOf(client)!;
    const isSibling = ({ remote }: StreamSocket) =>
      remote.address === client.remote.address && remote.port === client.remote.port;
    return (
      this.services.has(process) ||
      [...this.open].some((one) => this.userOf(one.server)?.process === process && !isSibling(one.client))
    );
  }

  private addService({ client, server }: Connection): void {
    const [sender, receiver] = [this.userOf(client), this.userOf(server)];
    if (!receiver?.isOfCommand) return;
    this.hostsWithService.add(server.host.name);
    (sender?.process === receiver.process ? this.selfServing : this.services).add(receiver.process);
  }
}
