import type { Agent } from 'node:http';
import { createRequire } from 'node:module';

// biome-ignore lint/suspicious/noExplicitAny: Node internals have no types
type Untyped = any;

const require = createRequire('/');

/** Key of the request option that holds the host on whose behalf a request was made. */
const HOST_KEY = Symbol('machine');

/**
 * This process may act on behalf of several hosts; this gives each of them its own HTTP connection pool. With a shared
 * pool, one host's request could reuse another host's connection, and so bypass its own network faults.
 */
export function separateConnectionPools(currentHost: () => string | undefined): void {
  poolByHost(require('node:http').Agent.prototype, currentHost);
  const { fetch } = globalThis;
  globalThis.fetch = ((...args) => {
    // Makes Node load undici, which creates the global dispatcher.
    void globalThis.Headers;
    dispatchByHost(currentHost);
    return fetch(...args);
  }) as typeof fetch;
}

/** Adds the host to the key under which HTTP and HTTPS agents pool their connections. */
function poolByHost(agent: Agent, currentHost: () => string | undefined): void {
  const { getName } = agent;
  agent.getName = function (options: Untyped = {}) {
    options[HOST_KEY] ??= currentHost() ?? '';
    return `${getName.call(this, options)}${options[HOST_KEY]}`;
  };
}

const perHostDispatchers = new WeakSet<object>();

/** Replaces undici's global dispatcher, which `fetch` uses, with a proxy that has one agent per host. */
function dispatchByHost(currentHost: () => string | undefined): void {
  for (const key of Object.getOwnPropertySymbols(globalThis)) {
    const shared = (globalThis as Untyped)[key];
    // A custom dispatcher is left alone, since it cannot be instantiated again.
    if (!key.description?.startsWith('undici.globalDispatcher') || shared?.constructor?.name !== 'Agent')
      continue;
    if (perHostDispatchers.has(shared)) continue;
    const agents = new Map<string | undefined, Untyped>([[undefined, shared]]);
    const dispatcher = new Proxy(shared, {
      get(_, name) {
        const host = currentHost();
        const agent = agents.get(host) ?? new shared.constructor();
        agents.set(host, agent);
        const value = agent[name];
        return typeof value === 'function' && name !== 'constructor' ? value.bind(agent) : value;
      },
    });
    perHostDispatchers.add(dispatcher);
    (globalThis as Untyped)[key] = dispatcher;
  }
}

/**
 * Starts counting each host's socket writes, except writes to a connection that is never established. Returns a function
 * that reads the count of the current host.
 */
export function countSent(currentHost: () => string | undefined): () => number {
  const counts = new Map<string | undefined, number>();
  const { prototype } = require('node:net').Socket;
  for (const method of ['_write', '_writev']) {
    const write = prototype[method];
    prototype[method] = function (...args: Untyped[]) {
      const name = currentHost();
      const count = () => counts.set(name, (counts.get(name) ?? 0) + 1);
      if (this.connecting) this.once('connect', count);
      else count();
      return write.apply(this, args);
    };
  }
  return () => counts.get(currentHost()) ?? 0;
}

/** Access to the connections of a process. */
export interface Connections {
  readonly separateConnectionPools: typeof separateConnectionPools;
  readonly countSent: typeof countSent;
}
