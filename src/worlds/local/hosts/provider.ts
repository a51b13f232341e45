import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { CLIENTS, type Fault, type FaultKind, type Link, type NodeId } from '../../../core/faults/fault.ts';
import { NO_SINGLE_PROCESS } from '../../../core/faults/kinds.ts';
import { isNetworkFault, withLinks } from '../../../core/faults/other-links.ts';
import { isSingleProcessFault } from '../../../core/faults/single-process.ts';
import {
  checkFaultSupport,
  FIXED_MEMBERS,
  NO_BYZANTINE_REASON,
  NO_MAINTENANCE,
} from '../../../core/faults/worlds.ts';
import { DiskFaultLog } from '../../../core/ledger/disk-fault-log.ts';
import type { CommandEnd } from '../../../core/world/command-end.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { NodeLocation } from '../../../core/world/process-deployment.ts';
import { ANTITHESIS_LIBRARY, SDK_STUB } from '../../../core/world/program-lines.ts';
import type { FaultyProcesses } from '../../servers/process-faults.ts';
import { exitEvent, type UnexpectedExit } from '../../servers/unexpected-exit.ts';
import { beginRun } from '../begin-run.ts';
import type { NodeClock } from '../clock/clock.ts';
import { clockSupport } from '../clock/support.ts';
import type { NodeDisk } from '../disk/disk.ts';
import { whyNoFuseDisks } from '../disk/support.ts';
import { type FaultTarget, healAll, inject } from '../faults/inject.ts';
import { clientsAddress, folderOf, type Lease, marksOf, namespaceOf } from '../lease.ts';
import { type Libc, loadLibc } from '../libc.ts';
import { locationOf } from '../location.ts';
import { type Devices, makeNamespace, makeNamespaces } from '../network/namespaces.ts';
import { groupOf } from '../process/node-group.ts';
import { whyNoLinuxWorld } from '../support.ts';
import { Testbed } from '../testbed.ts';
import { LocalHost } from './host.ts';
import { hostsFileOf } from './namespaces.ts';
import { ProcessInstance } from './process-instance.ts';
import type { HostProgram } from './program.ts';
import { type ProgramLine, type ProgramMessage, ProgramMessages } from './program-messages.ts';
import type { LinuxProviderOptions } from './provider-options.ts';
import { closeNetwork, closeSockets, networkAt, openSocketsIn } from './sockets.ts';

/** Maximum number of hosts in a run. */
const MAX_HOSTS = 64;

/**
 * Creates a provider of hosts on this machine. A host gets a network namespace when it is first named, and a disk and a
 * clock with its first program. Throws a `UsageError` if the machine lacks support. `stop` releases the run's
 * resources; after a crash, `undo` does.
 */
export async function linuxProvider<ProgramSpec>(
  options: LinuxProviderOptions<ProgramSpec>,
): Promise<LinuxProvider<ProgramSpec>> {
  const unsupported = whyNoLinuxWorld();
  if (unsupported !== undefined) throw new UsageError(`the linux world: ${unsupported}`);
  const [lease, libc, clocks] = [await beginRun(), await loadLibc(), await clockSupport()];
  const devices = await makeNamespaces(lease, 0, libc, MAX_HOSTS);
  return new LinuxProvider(lease, { libc, clocks, devices }, options);
}

/** The machine resources that the hosts use. */
interface Resources {
  readonly libc: Libc;
  readonly clocks: Awaited<ReturnType<typeof clockSupport>>;
  readonly devices: Devices;
}

/** Manages the hosts of one run, their programs and their faults. Create it with `linuxProvider`. */
export class LinuxProvider<ProgramSpec> implements FaultTarget {
  readonly kind = 'linux';
  readonly names: NodeId[] = [];
  readonly testbed: Testbed;
  readonly diskFaults = new DiskFaultLog(() => this.now());
  readonly cluster: FaultyProcesses = {
    node: (node) => this.host(node),
    kill: (node) => this.host(node).kill(),
    start: async (node) => this.restart(this.host(node)),
  };
  private readonly lease: Lease;
  private readonly options: LinuxProviderOptions<ProgramSpec>;
  private readonly whyNoClocks: string | undefined;
  private readonly hosts = new Map<NodeId, LocalHost>();
  private readonly logs: string;
  private readonly began = process.hrtime.bigint();
  private readonly programs: ProgramMessages;
  private stopping: Promise<Readonly<Record<string, number>>> | null = null;

  constructor(
    lease: Lease,
    { libc, clocks, devices }: Resources,
    options: LinuxProviderOptions<ProgramSpec>,
  ) {
    this.lease = lease;
    this.options = options;
    this.whyNoClocks = typeof clocks === 'string' ? clocks : undefined;
    this.logs = resolve(options.folder ?? folderOf(lease), 'logs');
    this.programs = new ProgramMessages({
      folder: folderOf(lease),
      libc,
      began: Number(this.began),
      now: () => this.now(),
      onLines: () => options.onLines(),
    });
    const { random, observe, fail } = options;
    this.testbed = new Testbed(lease, {
      random,
      observe,
      fail,
      fileSystem: options.fileSystem,
      now: () => this.now(),
    });
    const nodes = Array.from({ length: MAX_HOSTS }, (_, i) => slotOf(i + 1));
    this.testbed.connect(devices, { nodes, faultyClients: false, capture: false, breaks: true });
    openSocketsIn(() => this.hosts.get(options.here() ?? '')?.network, libc);
    this.writeHostsFile();
  }

  get victims(): NodeId[] {
    return [...this.hosts.keys()];
  }

  now(): Nanos {
    return Number(process.hrtime.bigint() - this.began);
  }

  add(name: NodeId): void {
    if (this.names.includes(name)) return;
    if (name !== this.options.self) {
      const number = this.hosts.size + 1;
      if (number > MAX_HOSTS)
        throw new Error(`the linux world has room for ${MAX_HOSTS} hosts, and "${name}" is one more`);
      makeNamespace(this.lease, number);
      this.hosts.set(name, this.newHost(name, number));
    }
    this.names.push(name);
    this.writeHostsFile();
  }

  private newHost(name: NodeId, number: number): LocalHost {
    const { lease, testbed } = this;
    const slot = slotOf(number);
    return new LocalHost({
      location: { ...locationOf(lease, slot, number), id: name },
      network: networkAt(`/run/netns/${namespaceOf(lease, number)}`),
      mountDisk: whyNoFuseDisks() === undefined ? () => testbed.mountDisk(name, slot) : null,
      openClock:
        this.whyNoClocks === undefined ? (pids, frozen) => testbed.openClock(name, pids, frozen) : null,
    });
  }

  placeOf(name: string): { readonly host: string } | undefined {
    return this.names.includes(name) ? { host: this.addressOf(name) } : undefined;
  }

  addressOf(name: NodeId): string {
    return this.hosts.get(name)?.location.address ?? clientsAddress(this.lease);
  }

  isUsed(name: NodeId): boolean {
    return (this.hosts.get(name)?.instances.length ?? 0) > 0;
  }

  outputOf(name: NodeId): string {
    return this.hosts.get(name)?.output ?? '';
  }

  lastLines(): Readonly<Record<NodeId, readonly string[]>> {
    const entries = [...this.hosts].map(([name, host]) => [name, host.lastLines] as const);
    return Object.fromEntries(entries.filter(([, lines]) => lines.length > 0));
  }

  /** Returns the messages and lines that programs have sent since the last call. */
  messages(): (ProgramMessage | ProgramLine)[] {
    return this.programs.take();
  }

  start(name: NodeId, spec: ProgramSpec): Promise<void> {
    return this.run(name, this.options.programFor(spec));
  }

  /** Starts a program and resolves when it is ready. */
  async run(name: NodeId, program: HostProgram): Promise<void> {
    const instance = await this.launch(name, program);
    await instance.ready();
  }

  /** Runs a command to completion, alongside the host's other programs. */
  async runToEnd(name: NodeId, program: HostProgram): Promise<CommandEnd> {
    const instance = await this.launch(name, { ...program, isCommand: true });
    return instance.ended;
  }

  private async launch(name: NodeId, program: HostProgram): Promise<ProcessInstance> {
    const host = this.host(name);
    await host.provision();
    const project = program.project === undefined ? [] : await host.projectAt(program.project.root);
    const mark = `${slotOf(host.location.number)}-${this.programs.count + 1}`;
    const started = { host: name, name: program.name };
    const messages = this.programs.add(mark, started);
    const instance = new ProcessInstance({
      location: host.location,
      program,
      logs: join(this.logs, name),
      mounts: [{ from: hostsFileOf(folderOf(this.lease)), at: '/etc/hosts' }, ...project],
      group: groupOf(this.lease, mark, host.location.number),
      namespace: namespaceOf(this.lease, host.location.number),
      environment: { ...marksOf(this.lease), ...messages },
      mark,
      onEnd: (exit, isAwaited) => {
        this.programs.end(started);
        this.options.onProgramOver(started, 'its program has ended');
        // A command may leave child processes behind that still write.
        if (instance.isCommand && instance.processes.pids().length === 0) this.programs.remove(mark);
        this.reportExit(name, exit, isAwaited);
        // A program that crashed under a disk fault counts as killed, so that healing restarts it.
        instance.isKilled ||= exit.code !== 0 && !isAwaited && this.diskFaults.has(name);
      },
    });
    if (program.prepare !== undefined) {
      await program.prepare(host.location, (command) => instance.processes.run(command));
      await host.syncDisk();
    }
    if (this.stopping !== null) throw new Error('the run has ended');
    host.instances.push(instance);
    this.diskFaults.start(name);
    instance.start();
    host.clock?.apply();
    return instance;
  }

  locationOf(name: NodeId): NodeLocation {
    return this.host(name).location;
  }

  /** Makes all writes so far on these hosts durable. */
  async keepSetUp(names: readonly NodeId[]): Promise<void> {
    await Promise.all(names.map((name) => this.host(name).syncDisk()));
  }

  /** Records a note for the user, which appears in the history and with a passing result. */
  note(text: string): void {
    this.options.observe({ f: 'note', value: text });
  }

  /**
   * Records that programs on `node`, or on all hosts, load Antithesis's stub library. This world cannot replace that
   * library; only the tracer can.
   */
  noteSdkStub(node?: NodeId): void {
    this.options.observe({ f: SDK_STUB, node, value: ANTITHESIS_LIBRARY });
  }

  async ready(name: NodeId): Promise<void> {
    await this.hosts.get(name)?.ready();
  }

  async stillReady(name: NodeId): Promise<void> {
    await this.hosts.get(name)?.stillReady();
  }

  can(fault: FaultKind): true | string {
    if (fault === 'process/lie' || fault === 'process/honest') return NO_BYZANTINE_REASON;
    if (isSingleProcessFault(fault)) return NO_SINGLE_PROCESS;
    if (fault.startsWith('members/')) return FIXED_MEMBERS;
    if (fault.startsWith('maintenance/')) return NO_MAINTENANCE;
    if (fault.startsWith('clock/')) return this.whyNoClocks ?? true;
    return fault.startsWith('disk/') ? (whyNoFuseDisks() ?? true) : checkFaultSupport('linux', fault);
  }

  async inject(fault: Fault): Promise<unknown> {
    if (isNetworkFault(fault)) {
      const slotsOf = ([from, to]: Link): Link => [this.slotOf(from), this.slotOf(to)];
      return inject(
        this,
        withLinks(fault, (links) => links.map(slotsOf)),
      );
    }
    if (fault.kind !== 'process/kill' && fault.kind !== 'disk/lose-unsynced') return inject(this, fault);
    const { node } = fault;
    this.options.onKilled(node);
    closeSockets(this.host(node).network);
    const effect = await inject(this, fault);
    for (const program of this.programs.end(node)) this.options.onProgramOver(program, 'killed');
    return effect;
  }

  healAll(): Promise<unknown> {
    return healAll(this);
  }

  clock(name: NodeId): NodeClock {
    return this.deviceOf(name, 'clock');
  }

  disk(name: NodeId): NodeDisk {
    return this.deviceOf(name, 'disk');
  }

  resumeAll(): Promise<unknown> {
    return Promise.all([...this.hosts.values()].map((host) => host.resume()));
  }

  restartAll(): Promise<unknown> {
    const hosts = [...this.hosts.values()];
    for (const host of hosts) if (!host.gone) this.restart(host);
    return Promise.all(hosts.map((host) => host.settled()));
  }

  /** Kills all programs and releases the run's resources. */
  stop(): Promise<Readonly<Record<string, number>>> {
    this.stopping ??= this.tearDown();
    return this.stopping;
  }

  private async tearDown(): Promise<Readonly<Record<string, number>>> {
    const counts = { ...this.testbed.counts, nanos: this.now(), hosts: this.hosts.size };
    const hosts = [...this.hosts.values()];
    await this.testbed.tearDown({
      kill() {
        for (const { network } of hosts) closeSockets(network);
        return hosts.map((host) => host.kill());
      },
      beforeRelease: () => {
        for (const { network } of hosts) closeNetwork(network);
        this.programs.close();
      },
    });
    return counts;
  }

  /** Returns the switch's name for a host. The switch starts before the test names its hosts, so it uses numbered slots. */
  private slotOf(name: NodeId): NodeId {
    return name === this.options.self ? CLIENTS : slotOf(this.host(name).location.number);
  }

  private restart(host: LocalHost): void {
    this.diskFaults.start(host.id);
    host.start();
  }

  private deviceOf<K extends 'clock' | 'disk'>(name: NodeId, kind: K): NonNullable<LocalHost[K]> {
    const device = this.host(name)[kind];
    if (device === null) throw new Error(`${name} has no ${kind}: nothing was started there`);
    return device as NonNullable<LocalHost[K]>;
  }

  private host(name: NodeId): LocalHost {
    const host = this.hosts.get(name);
    if (host === undefined) throw new Error(`"${name}" is no host of its own, so only cuts can hit it`);
    return host;
  }

  private reportExit(node: NodeId, exit: UnexpectedExit, isAwaited: boolean): void {
    if (exit.code === 0 || this.stopping !== null) return;
    const { observe, mayEnd } = this.options;
    observe(exitEvent(node, exit, { disk: this.diskFaults.of(node), permitted: mayEnd, isAwaited }));
  }

  /** Rewrites the file that programs see as /etc/hosts. Running programs see the update. */
  private writeHostsFile(): void {
    const lines = this.names.map((name) => `${this.addressOf(name)} ${name}`);
    writeFileSync(hostsFileOf(folderOf(this.lease)), ['127.0.0.1 localhost', ...lines, ''].join('\n'));
  }
}

/** Returns the internal name of a host, for the switch and for paths. A test's host names may contain any character. */
function slotOf(number: number): string {
  return `n${number}`;
}
