import type { Agent } from 'node:http';
import { createRequire } from 'node:module';

// biome-ignore lint/suspicious/noExplicitAny: parts of Node that have no types
type Untyped = any;

const require = createRequire('/');

/** The host for which a request was made. */
const MACHINE = Symbol('machine');

/**
 * Gives each host for which functions of this process act its own HTTP connections. Clients of HTTP keep connections for their next requests, so
 * a request of one host would go out by the network of another.
 */
export function keepApart(here: () => string | undefined): void {
  nameByMachine(require('node:http').Agent.prototype, here);
  const { fetch } = globalThis;
  globalThis.fetch = ((...args) => {
    // Brings the library of `fetch`, which makes its dispatcher.
    void globalThis.Headers;
    dispatchByMachine(here);
    return fetch(...args);
  }) as typeof fetch;
}

/** Adds the host to the name by which agents look for a connection, also those of https. */
function nameByMachine(agent: Agent, here: () => string | undefined): void {
  const { getName } = agent;
  agent.getName = function (options: Untyped = {}) {
    options[MACHINE] ??= here() ?? '';
    return `${getName.call(this, options)}${options[MACHINE]}`;
  };
}

const apart = new WeakSet<object>();

/** Replaces the dispatcher that `fetch` and packages of the same library share by one that has an agent for each host. */
function dispatchByMachine(here: () => string | undefined): void {
  for (const key of Object.getOwnPropertySymbols(globalThis)) {
    const shared = (globalThis as Untyped)[key];
    // A dispatcher of the user's can't be made a second time.
    if (!key.description?.startsWith('undici.globalDispatcher') || shared?.constructor?.name !== 'Agent')
      continue;
    if (apart.has(shared)) continue;
    const agents = new Map<string | undefined, Untyped>([[undefined, shared]]);
    const dispatcher = new Proxy(shared, {
      get(_, name) {
        const machine = here();
        const agent = agents.get(machine) ?? new shared.constructor();
        agents.set(machine, agent);
        const value = agent[name];
        return typeof value === 'function' && name !== 'constructor' ? value.bind(agent) : value;
      },
    });
    apart.add(dispatcher);
    (globalThis as Untyped)[key] = dispatcher;
  }
}

/**
 * Counts from now on how often each host sends something, but for data written to a connection that never comes about. Returns what reads the
 * count of the host for which code now acts.
 */
export function countSent(here: () => string | undefined): () => number {
  const counts = new Map<string | undefined, number>();
  const { prototype } = require('node:net').Socket;
  for (const method of ['_write', '_writev']) {
    const write = prototype[method];
    prototype[method] = function (...args: Untyped[]) {
      const name = here();
      const count = () => counts.set(name, (counts.get(name) ?? 0) + 1);
      if (this.connecting) this.once('connect', count);
      else count();
      return write.apply(this, args);
    };
  }
  return () => counts.get(here()) ?? 0;
}

/** Access to the connections of a process. */
export interface Connections {
  readonly keepApart: typeof keepApart;
  readonly countSent: typeof countSent;
}
