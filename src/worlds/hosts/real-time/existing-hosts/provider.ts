import { setTimeout as sleep } from 'node:timers/promises';
import { UsageError } from '../../../../core/errors/usage-error.ts';
import type { Fault, FaultKind, NodeId } from '../../../../core/faults/fault.ts';
import type { LinkPolicy } from '../../../../core/faults/link.ts';
import { COMMANDS, type RunningOptions } from '../../../../core/function-test/test-file/running-options.ts';
import { didYouMean } from '../../../../core/text/did-you-mean.ts';
import { Deadline } from '../../../../core/watchdog/deadline.ts';
import { openPorts } from '../../../remote/ports.ts';
import { isRemote, remoteAt } from '../../../remote/reach/addresses.ts';
import { RemoteHosts } from '../../../remote/remote-hosts.ts';
import { newRemoteRun } from '../../../remote/remote-run.ts';
import { listens } from '../../../servers/listens.ts';
import type { HostProvider, HostsListener, Place } from '../host-provider.ts';
import { FaultInjector } from './faults/inject.ts';
import { canInject } from './faults/support.ts';
import { placeAt } from './place.ts';

/** How long a program may take to start listening, the interval between connection attempts, and the timeout of one attempt. */
const LISTEN_TIMEOUT_MS = 60_000;
const POLL_INTERVAL_MS = 100;
const CONNECT_TIMEOUT_MS = 10_000;

/**
 * Provides hosts that are already running, on any machine. Momus starts no programs on them. Faults are injected by the user's
 * commands or, on remote hosts that Momus can access directly, by the remote world.
 */
export class RunningProvider implements HostProvider {
  readonly kind = 'running';
  readonly names: NodeId[] = [];
  private readonly startTime = process.hrtime.bigint();
  private readonly optionsSource: RunningOptions | (() => RunningOptions);
  private resolved: ResolvedOptions | undefined;
  /** The hosts that Momus accesses directly, such as `ssh://db1.test`; undefined if there are none. */
  remotes: RemoteHosts | undefined;
  /** The ports on which each remote host listened when the test began. */
  private readonly ports = new Map<NodeId, readonly number[]>();
  private readonly faults: FaultInjector;

  /**
   * If `options` is a function, it is called when the test first needs a host, because servers that the test's hooks
   * start have no address until then.
   */
  constructor(options: RunningOptions | (() => RunningOptions), listener: HostsListener) {
    this.optionsSource = options;
    this.faults = new FaultInjector(this, (host) => listener.onKilled(host));
    if (typeof options !== 'function') this.resolveOptions();
  }

  /** Creates the provider and connects to its remote hosts. */
  static async open(
    options: RunningOptions | (() => RunningOptions),
    listener: HostsListener,
  ): Promise<RunningProvider> {
    const hosts = new RunningProvider(options, listener);
    const addresses = typeof options === 'function' ? {} : remotesIn(options);
    if (Object.keys(addresses).length === 0) return hosts;
    const remotes = await hosts.connect(addresses);
    remotes.lost.catch((error) => listener.fail(error));
    return hosts;
  }

  private async connect(addresses: Readonly<Record<NodeId, string>>): Promise<RemoteHosts> {
    const byName = new Map(Object.entries(addresses).map(([name, url]) => [name, remoteAt(url)]));
    // Reject bad client addresses before connecting to anything.
    for (const [name, { clients }] of byName) if (clients !== undefined) placeAt(name, clients);
    const remotes = await RemoteHosts.open(byName, newRemoteRun());
    this.remotes = remotes;
    try {
      for (const host of remotes.all()) {
        this.ports.set(host.id, await openPorts(host));
        this.locate(host.id);
        this.add(host.id);
      }
    } catch (error) {
      await remotes.close();
      throw error;
    }
    return remotes;
  }

  isRemote(name: NodeId): boolean {
    return this.ports.has(name);
  }

  /** Updates the address of a remote host; a restarted container may have a new one. */
  locate(name: NodeId): void {
    const { remote, traits } = this.remotes!.host(name);
    this.places.set(
      name,
      remote.clients === undefined ? { host: traits.address } : placeAt(name, remote.clients),
    );
  }

  private resolveOptions(): ResolvedOptions {
    if (this.resolved !== undefined) return this.resolved;
    const { optionsSource } = this;
    const options = typeof optionsSource === 'function' ? optionsSource() : optionsSource;
    if (typeof optionsSource === 'function' && Object.keys(remotesIn(options)).length > 0)
      throw new UsageError(
        `in the test option "running", hosts such as 'ssh://db1.test' must be known before the test begins: give an object, not a function`,
      );
    this.resolved = { options, places: placesIn(options) };
    for (const name of this.resolved.places.keys()) this.add(name);
    return this.resolved;
  }

  get options(): RunningOptions {
    return this.resolveOptions().options;
  }

  get places(): Map<NodeId, Place> {
    return this.resolveOptions().places;
  }

  now(): number {
    return Number(process.hrtime.bigint() - this.startTime);
  }

  add(name: NodeId): void {
    if (!this.names.includes(name)) this.names.push(name);
  }

  /** The hosts that untargeted faults can hit. If there are remote hosts, only they count, and the other hosts serve as clients. */
  get victims(): NodeId[] {
    return this.remotes?.all().map(({ id }) => id) ?? [...this.places.keys()];
  }

  placeOf(name: string): Place | undefined {
    return this.places.get(name);
  }

  /**
   * Returns a host's address. If the user gave a port for the host, returns the host's name instead, because only connections to the
   * name are redirected to that port.
   */
  addressOf(host: NodeId): string {
    const place = this.places.get(host);
    return place?.port === undefined ? (place?.host ?? host) : host;
  }

  isUsed(host: NodeId): boolean {
    return this.places.has(host);
  }

  messages(): [] {
    return [];
  }

  outputOf(): string {
    return '';
  }

  lastLines(): Readonly<Record<NodeId, readonly string[]>> {
    return {};
  }

  /** Waits for an already running program to be ready. */
  async start(host: NodeId): Promise<void> {
    if (!this.places.has(host))
      throw new Error(
        `the running world does not start programs; specify where ${host} runs, as in running: { hosts: { ${host}: 'localhost:3000' } }`,
      );
    await this.ready(host);
  }

  async ready(host: NodeId): Promise<void> {
    const place = this.places.get(host);
    if (place === undefined) return;
    const deadline = new Deadline(LISTEN_TIMEOUT_MS);
    for (;;) {
      const port = await this.closedPort(host);
      if (port === undefined) return;
      if (deadline.isOver)
        throw new Error(
          `${host}: nobody has listened at ${place.host}:${port} for ${LISTEN_TIMEOUT_MS / 1e3} s`,
        );
      await sleep(POLL_INTERVAL_MS);
    }
  }

  /**
   * Returns a port on which a host should be listening but is not. The expected port is the port of the host's address or, if the
   * address has none, any port that was open when the test began.
   */
  async closedPort(name: NodeId): Promise<number | undefined> {
    const { host, port } = this.places.get(name)!;
    if (port !== undefined) return (await listens(host, port, CONNECT_TIMEOUT_MS)) ? undefined : port;
    const expectedPorts = this.ports.get(name) ?? [];
    const currentPorts = expectedPorts.length === 0 ? [] : await openPorts(this.remotes!.host(name));
    return expectedPorts.find((expected) => !currentPorts.includes(expected));
  }

  can(fault: FaultKind): true | string {
    return canInject(fault, this.options, this.remotes);
  }

  canShape(policy: Partial<LinkPolicy>): true | string {
    return this.remotes?.canShape(policy) ?? true;
  }

  inject(fault: Fault): Promise<unknown> {
    return this.faults.inject(fault);
  }

  healAll(): Promise<void> {
    return this.faults.healAll();
  }

  async stop(): Promise<Readonly<Record<string, number>>> {
    const nanos = this.now();
    try {
      await this.faults.close();
    } finally {
      await this.remotes?.close();
    }
    return { nanos, hosts: this.names.length - 1 };
  }
}

interface ResolvedOptions {
  readonly options: RunningOptions;
  readonly places: Map<NodeId, Place>;
}

function placesIn(options: RunningOptions): Map<NodeId, Place> {
  for (const name of Object.keys(options)) {
    if (name === 'hosts' || COMMANDS.some((command) => command === name)) continue;
    throw new UsageError(
      `unknown setting "${name}" in the test option "running"${didYouMean(name, ['hosts', ...COMMANDS])}`,
    );
  }
  return new Map(
    Object.entries(options.hosts ?? {})
      .filter(([, address]) => !isRemote(address))
      .map(([name, address]) => [name, placeAt(name, address)]),
  );
}

/** Selects the addresses of the hosts that Momus accesses directly. */
function remotesIn({ hosts = {} }: RunningOptions): Record<NodeId, string> {
  return Object.fromEntries(Object.entries(hosts).filter(([, address]) => isRemote(address)));
}
