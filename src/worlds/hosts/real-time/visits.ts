import type { NodeId } from '../../../core/faults/fault.ts';

/**
 * Tracks the calls of `host(name).run(fn)` in progress. Such a call, a visit, runs a function of the test on behalf of a host until
 * the function ends or the host is killed.
 */
export class Visits {
  private readonly killCallbacks = new Map<NodeId, Set<() => void>>();
  private readonly visitedHosts = new Set<NodeId>();
  private currentHost: () => NodeId | undefined = () => undefined;

  /** Returns the host on whose behalf the current code runs, or undefined for the test's own host. */
  here(): NodeId | undefined {
    return this.currentHost();
  }

  setHostResolver(currentHost: () => NodeId | undefined): void {
    this.currentHost = currentHost;
  }

  /** Registers a visit. `onKilled` is called if the host is killed. Returns a function that unregisters the visit. */
  begin(host: NodeId, onKilled: () => void): () => void {
    this.visitedHosts.add(host);
    const callbacks = this.killCallbacks.get(host) ?? new Set();
    this.killCallbacks.set(host, callbacks.add(onKilled));
    return () => void callbacks.delete(onKilled);
  }

  /** Whether any function has run on behalf of this host. */
  were(host: NodeId): boolean {
    return this.visitedHosts.has(host);
  }

  kill(host: NodeId): void {
    const callbacks = this.killCallbacks.get(host) ?? new Set();
    this.killCallbacks.delete(host);
    for (const onKilled of callbacks) onKilled();
  }
}
