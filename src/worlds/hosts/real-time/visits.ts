import type { NodeId } from '../../../core/faults/fault.ts';

/** Functions of the test that act for a host, by `host(name).run(...)`, until they end or their host is killed. */
export class Visits {
  private readonly open = new Map<NodeId, Set<() => void>>();
  private readonly hosts = new Set<NodeId>();
  private where: () => NodeId | undefined = () => undefined;

  /** The host for which the code acts that runs now; undefined: that of the test. */
  here(): NodeId | undefined {
    return this.where();
  }

  setWhere(where: () => NodeId | undefined): void {
    this.where = where;
  }

  /** Begins a function; `killed` is called when its host is killed. Returns what ends it. */
  begin(host: NodeId, killed: () => void): () => void {
    this.hosts.add(host);
    const open = this.open.get(host) ?? new Set();
    this.open.set(host, open.add(killed));
    return () => void open.delete(killed);
  }

  /** Says whether there ever was a function for this host. */
  were(host: NodeId): boolean {
    return this.hosts.has(host);
  }

  kill(host: NodeId): void {
    const open = this.open.get(host) ?? new Set();
    this.open.delete(host);
    for (const killed of open) killed();
  }
}
