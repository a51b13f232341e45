import { CLIENTS, type Fault, type Link, type NodeId } from '../../../../../core/faults/fault.ts';
import { cutLinks } from '../../../../../core/faults/grudge.ts';
import type { Healing } from '../../../../../core/faults/healing.ts';
import { isNetworkFault, withLinks } from '../../../../../core/faults/other-links.ts';
import { assertFaultSupported, unhandledFault } from '../../../../../core/faults/worlds.ts';
import { TESTER } from '../../../../../core/function-test/run/tester.ts';
import type {
  CommandName,
  RunningOptions,
} from '../../../../../core/function-test/test-file/running-options.ts';
import { type HostFault, healHosts, injectOnHosts } from '../../../../remote/faults/inject.ts';
import type { ServiceChange } from '../../../../remote/reach/remote.ts';
import type { RemoteHosts } from '../../../../remote/remote-hosts.ts';
import type { HostProvider, Place } from '../../host-provider.ts';
import { execute, isPairwise } from './commands.ts';
import { hasCommand } from './support.ts';

/** The parts of the provider that faults need. */
interface FaultTarget extends Pick<HostProvider, 'victims' | 'ready' | 'can'> {
  readonly options: RunningOptions;
  readonly places: ReadonlyMap<NodeId, Place>;
  readonly remotes: RemoteHosts | undefined;
  isRemote(host: NodeId): boolean;
  locate(host: NodeId): void;
}

/** Injects faults into existing hosts. It runs the user's command for a fault if there is one, and otherwise uses the remote world. */
export class FaultInjector {
  private readonly hosts: FaultTarget;
  private readonly onKilled: (host: NodeId) => void;
  /** `dead`, `paused` and `cuts` hold the faults that have yet to be undone. */
  private readonly dead = new Set<NodeId>();
  private readonly paused = new Set<NodeId>();
  private readonly cuts = new Set<string>();
  /** Commands in progress. */
  private readonly runningCommands = new Set<Promise<unknown>>();

  constructor(hosts: FaultTarget, onKilled: (host: NodeId) => void) {
    this.hosts = hosts;
    this.onKilled = onKilled;
  }

  async inject(fault: Fault): Promise<unknown> {
    assertFaultSupported('running', fault);
    const { remotes, options } = this.hosts;
    if (remotes !== undefined && isHostFault(fault) && !hasCommand(fault.kind, options))
      return injectOnHosts(remotes, forClients(fault), dataDirectoriesOf(remotes));
    switch (fault.kind) {
      case 'process/kill':
      case 'disk/lose-unsynced':
        this.dead.add(fault.node);
        this.onKilled(fault.node);
        return this.command(fault.kind === 'process/kill' ? 'kill' : 'losePower', fault.node);
      case 'process/start':
        if (!this.dead.delete(fault.node)) return 'was alive';
        return this.restart(fault.node);
      case 'process/pause':
        this.paused.add(fault.node);
        return this.command('pause', fault.node);
      case 'process/resume':
        if (!this.paused.delete(fault.node)) return 'was not paused';
        return this.command('resume', fault.node);
      case 'network/cut':
        return this.changeLinks('cut', cutLinks(fault.grudge));
      case 'network/heal':
        return this.changeLinks(
          'heal',
          fault.grudge === undefined ? this.currentCuts() : cutLinks(fault.grudge),
        );
      case 'network/reset':
        return this.changeLinks(
          'reset',
          fault.links.flatMap(([from, to]): Link[] => [
            [from, to],
            [to, from],
          ]),
        );
      case 'process/kill-one':
      case 'process/pause-one':
      case 'process/restore':
      case 'members/leave':
      case 'members/join':
      case 'maintenance/run':
      case 'maintenance/restart':
      case 'network/shape':
      case 'network/unshape':
      case 'clock/step':
      case 'clock/drift':
      case 'clock/strobe':
      case 'clock/reset':
      case 'disk/enospc':
      case 'disk/heal':
        throw new Error(String(this.hosts.can(fault.kind)));
      default:
        return unhandledFault(fault);
    }
  }

  async healAll(): Promise<void> {
    const { remotes } = this.hosts;
    const healing: Healing<'running'> = {
      'members/join': null,
      'process/restore': null,
      'network/unshape': null,
      'disk/heal': null,
      'clock/reset': () => [remotes && healHosts(remotes, dataDirectoriesOf(remotes))],
      'process/resume': () => [...this.paused].map((node) => this.inject({ kind: 'process/resume', node })),
      'network/heal': () => (this.cuts.size === 0 ? [] : [this.inject({ kind: 'network/heal' })]),
      'process/start': () => [...this.dead].map((node) => this.inject({ kind: 'process/start', node })),
    };
    const results = await Promise.allSettled(Object.values(healing).flatMap((heal) => heal?.()));
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  /** Undoes every fault, including those whose commands are still in progress. */
  async close(): Promise<void> {
    await Promise.allSettled(this.runningCommands);
    await this.healAll();
  }

  private async restart(host: NodeId): Promise<string> {
    const { hosts } = this;
    const hasStartCommand = hosts.options.start !== undefined || hosts.isRemote(host);
    if (hasStartCommand) await this.command('start', host);
    if (hosts.isRemote(host)) hosts.locate(host);
    await hosts.ready(host);
    return hasStartCommand ? 'started' : 'came back by itself';
  }

  private async command(name: CommandName, host: NodeId, other = ''): Promise<string> {
    const { places, options, remotes } = this.hosts;
    // A host without an address runs only functions of the test, so it needs no command.
    if (!places.has(host)) return 'done';
    const addressOf = (id: NodeId) => places.get(id)?.host ?? id;
    const names = { host, address: addressOf(host), other, otherAddress: addressOf(other) };
    const command = options[name];
    const execution =
      command === undefined ? remotes!.change(host, name as ServiceChange) : execute(name, command, names);
    this.runningCommands.add(execution);
    await execution.finally(() => this.runningCommands.delete(execution));
    return 'done';
  }

  private async changeLinks(name: 'cut' | 'heal' | 'reset', links: readonly Link[]): Promise<string> {
    const command = this.hosts.options[name]!;
    const addressableLinks = links.filter((link) => link.every((end) => this.hosts.places.has(end)));
    const isolated = isPairwise(command) ? [] : this.isolatedBy(links);
    const isPossible = isPairwise(command)
      ? addressableLinks.length > 0
      : links.every((link) => link.some((end) => isolated.includes(end)));
    if (!isPossible)
      throw new Error(
        isPairwise(command)
          ? `${name}: only hosts that have an address can be cut off from each other`
          : `${name}: the command has no {other}, so it can only cut a host off from all others: ${command}`,
      );
    for (const link of links) {
      if (name === 'cut') this.cuts.add(link.join('\n'));
      else this.cuts.delete(link.join('\n'));
    }
    if (isolated.length === 0) for (const [from, to] of addressableLinks) await this.command(name, to, from);
    for (const host of isolated) await this.command(name, host);
    return 'done';
  }

  /** Returns the hosts that these links isolate from all others, in both directions. */
  private isolatedBy(links: readonly Link[]): readonly NodeId[] {
    const has = (from: NodeId, to: NodeId) => links.some((link) => link[0] === from && link[1] === to);
    const others = (host: NodeId) =>
      this.hosts.places.size > 1 ? this.hosts.victims.filter((other) => other !== host) : [TESTER];
    const isolated = this.hosts.victims.filter((host) =>
      others(host).every((other) => has(host, other) && has(other, host)),
    );
    // With two hosts, both look isolated. The intended host is the host that appears in every link, including the links to the test.
    const intended = isolated.find((host) => links.every((link) => link.includes(host)));
    return intended === undefined ? isolated : [intended];
  }

  private currentCuts(): Link[] {
    return [...this.cuts].map((link) => link.split('\n') as unknown as Link);
  }
}

/** Whether a fault hits a host's network, clock or disk, as opposed to its processes. */
function isHostFault(fault: Fault): fault is HostFault {
  return !/^(process|members)\//.test(fault.kind) && fault.kind !== 'disk/lose-unsynced';
}

/** Renames the test's host to `CLIENTS`, the name by which remote hosts know it. */
function forClients(fault: HostFault): HostFault {
  if (!isNetworkFault(fault)) return fault;
  const nameOf = (name: NodeId) => (name === TESTER ? CLIENTS : name);
  return withLinks(fault, (links) => links.map(([from, to]): Link => [nameOf(from), nameOf(to)]));
}

function dataDirectoriesOf(remotes: RemoteHosts): (host: NodeId) => string | undefined {
  return (host) => remotes.host(host).remote.data;
}
