import type { NodeId } from '../../../core/faults/fault.ts';

/**
 * Tracks the test's functions that run on behalf of a host, through `host(name).run(...)`, until they end or the host
 * is killed.
 */
export class Visits {
  private readonly open = new Map<NodeId, Set<() => void>>();
  private readonly hosts = new Set<NodeId>();
  private where: () => NodeId | undefined = () => undefined;

  /** Returns the host on whose behalf the current code runs, or undefined for the test's own host. */
  here(): NodeId | undefined {
    return this.where();
  }

  setWhere(where: () => NodeId | undefined): void {
    this.where = where;
  }

  /** Registers a function. `killed` is called if its host is killed. Returns a function that unregisters it. */
  begin(host: NodeId, killed: () => void): () => void {
    this.hosts.add(host);
    const open = this.open.get(host) ?? new Set();
    this.open.set(host, open.add(killed));
    return () => void open.delete(killed);
  }

  /** Whether any function has run on behalf of this host. */
  were(host: NodeId): boolean {
    return this.hosts.has(host);
  }

  kill(host: NodeId): void {
    const open = this.open.get(host) ?? new Set();
    this.open.delete(host);
    for (const killed of open) killed();
  }
}
