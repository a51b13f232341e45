import { UsageError } from '../../core/errors/usage-error.ts';
import type { FaultKind, NodeId } from '../../core/faults/fault.ts';
import type { LinkPolicy } from '../../core/faults/link.ts';
import { needsNetem } from './faults/network.ts';
import { RemoteNetwork } from './faults/remote-network.ts';
import { addressIn, type Capability } from './probe.ts';
import type { Remote, ServiceChange } from './reach/remote.ts';
import { RemoteHost } from './remote-host.ts';
import type { RemoteRun } from './remote-run.ts';

/** The capability that each kind of fault needs. Unlisted kinds need none. */
const REQUIRED_CAPABILITY: Readonly<Partial<Record<FaultKind, Capability>>> = {
  'network/cut': 'network',
  'network/heal': 'network',
  'network/shape': 'network',
  'network/unshape': 'network',
  'network/reset': 'reset',
  'clock/step': 'clock',
  'clock/drift': 'clock',
  'clock/strobe': 'clock',
  'clock/reset': 'clock',
  'disk/enospc': 'disk',
  'disk/heal': 'disk',
};

/** The hosts of a run, with their networks, clocks and disks. Everything is undone when they are closed or lost. */
export class RemoteHosts {
  readonly run: RemoteRun;
  /** Rejects when a host is lost, after which its faults are unknown. */
  readonly lost: Promise<never>;
  readonly network: RemoteNetwork;
  private readonly hosts: ReadonlyMap<NodeId, RemoteHost>;

  private constructor(run: RemoteRun, hosts: readonly RemoteHost[]) {
    this.run = run;
    this.hosts = new Map(hosts.map((host) => [host.id, host]));
    this.network = new RemoteNetwork(`momus_${run.name}`, this.hosts);
    this.lost = Promise.race(hosts.map(({ session }) => session.lost));
    this.lost.catch(() => {});
  }

  /** Connects to all hosts. Throws a `UsageError` for the first that is unreachable. */
  static async open(remotes: ReadonlyMap<NodeId, Remote>, run: RemoteRun): Promise<RemoteHosts> {
    const opened = await Promise.allSettled(
      [...remotes].map(([id, remote]) => RemoteHost.open(id, remote, run)),
    );
    const hosts = opened.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
    const failed = opened.find((result) => result.status === 'rejected');
    const addressError = run.isDry ? undefined : duplicateAddressError(hosts);
    if (failed === undefined && addressError === undefined) return new RemoteHosts(run, hosts);
    await Promise.all(hosts.map(({ session }) => session.close()));
    throw failed?.reason ?? addressError;
  }

  all(): RemoteHost[] {
    return [...this.hosts.values()];
  }

  host(id: NodeId): RemoteHost {
    const host = this.hosts.get(id);
    if (host === undefined) throw new Error(`no host "${id}"; there are ${[...this.hosts.keys()]}`);
    return host;
  }

  /** Returns true if all hosts support this kind of fault, or else a message that says what a host lacks. */
  can(fault: FaultKind): true | string {
    const capability = REQUIRED_CAPABILITY[fault];
    return capability === undefined || this.has(capability);
  }

  /** Like `can`, for a link policy. */
  canShape(policy: Partial<LinkPolicy>): true | string {
    return !needsNetem(policy) || this.has('netem');
  }

  /** Returns true if all hosts have a capability, or else a message that says which host lacks it and why. */
  has(capability: Capability): true | string {
    for (const { id, traits } of this.hosts.values()) {
      const why = traits.lacks[capability];
      if (why !== undefined) return `${id}: ${why}`;
    }
    return true;
  }

  /**
   * Applies an action to all programs of a host. A restarted container may have a new address and has lost its rules,
   * so they are reapplied.
   */
  async change(id: NodeId, change: ServiceChange): Promise<void> {
    const host = this.host(id);
    const { remote } = host;
    await host.change(change);
    if (change !== 'start' || remote.whyNoMachine === undefined) return;
    const address = addressIn(await host.session.run(remote.address), remote);
    host.traits = { ...host.traits, address };
    await this.network.reapply();
  }

  /** Closes all sessions, which undoes every change. */
  async close(): Promise<void> {
    await Promise.all(this.all().map(({ session }) => session.close()));
  }
}

/**
 * Returns an error if two hosts have the same address, as machines behind Vagrant's NAT do. A rule for that address
 * would hit both or neither.
 */
function duplicateAddressError(hosts: readonly RemoteHost[]): UsageError | undefined {
  const seen = new Map<string, NodeId>();
  for (const { id, traits } of hosts) {
    const { address } = traits;
    const other = seen.get(address);
    if (other !== undefined)
      return new UsageError(
        `${other} and ${id} have the same address, ${address}; add the address at which the other hosts reach each of them to its URL, as in ?address=10.0.0.7`,
      );
    seen.set(address, id);
  }
  return undefined;
}
