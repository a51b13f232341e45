import type { NodeId } from '../../../core/faults/fault.ts';
import { TESTER } from '../../../core/function-test/run/tester.ts';
import { didYouMean } from '../../../core/text/did-you-mean.ts';
import type { Host } from '../../node/machine/host.ts';
import { isLoopback } from '../../sim/sockets/address.ts';
import type { RefusalListener } from '../../sim/sockets/network-context.ts';

/** The machines of a test, with the state of their programs. */
export interface HostStates {
  all(): Iterable<Host>;
  /** `idle` means that the host runs no program, and `starting` that the test is still waiting for a program to become ready. */
  stateOf(host: Host): 'idle' | 'starting' | 'running';
}

interface Refusal {
  readonly why: string;
  /** The address to use instead, such as `api:4000`. */
  readonly instead?: string;
}

const REFUSED = /\bECONNREFUSED (\S+):(\d+)/;
const REFUSED_SOMEWHERE = /\bECONNREFUSED\b|\bconnection refused\b/i;
const IS_HTTP = /\bfetch\b|\bhttp/i;
const UNKNOWN_NAME = /\b(?:ENOTFOUND|EAI_AGAIN) ([\w.-]+)/;

/** The key under which the most recent refusal on any host is stored. */
const LATEST_KEY = '';

/** Maximum number of remembered refusals. */
const MAX_REFUSALS = 1_000;

/**
 * Explains network errors with knowledge that only the simulator has, such as which host listens on which port.
 * Programs still see the errors that they would on real machines.
 */
export class NetworkHints {
  private readonly machines: HostStates;
  /** Refused connections, keyed both by `address:port` and by the connecting host. */
  private readonly refusals = new Map<string, Refusal>();

  constructor(machines: HostStates) {
    this.machines = machines;
  }

  readonly onRefused: RefusalListener = (from, to, byFault) => {
    const refusal = byFault
      ? { why: `an injected fault cuts ${from} off from ${to.name}` }
      : isLoopback(to.address)
        ? this.refusedOnLoopback(from, to.port)
        : { why: this.refusedBy(to.name, to.port) };
    if (this.refusals.size > MAX_REFUSALS) this.refusals.clear();
    for (const key of [`${to.address}:${to.port}`, from, LATEST_KEY]) this.refusals.set(key, refusal);
  };

  /** Explains an error thrown on `host`. Returns undefined if it is not a recognized network error. */
  explain(error: string, host: NodeId): string | undefined {
    const [, address, port] = REFUSED.exec(error) ?? [];
    if (address !== undefined || REFUSED_SOMEWHERE.test(error))
      return this.whyRefused(address === undefined ? host : `${address}:${port}`, IS_HTTP.test(error));
    const name = UNKNOWN_NAME.exec(error)?.[1];
    return name === undefined ? undefined : this.explainUnknownName(name);
  }

  /**
   * Explains the latest refused connection for `key`, which is an `address:port` or the connecting host. By default, explains the
   * latest refusal on any host.
   */
  whyRefused(key: string = LATEST_KEY, isHttp = false): string | undefined {
    const { why, instead } = this.refusals.get(key) ?? {};
    return instead === undefined ? why : `${why}: use ${isHttp ? 'http://' : ''}${instead}`;
  }

  private refusedBy(name: NodeId, port: number): string {
    const host = this.programHosts().find((candidate) => candidate.name === name);
    if (host === undefined) return `nothing listens on ${name}:${port}`;
    const listeners = host.network.ports.owned();
    if (listeners.some((candidate) => candidate.port === port))
      return `${name} listens on port ${port} for itself alone: let it listen on 0.0.0.0, not on localhost`;
    if (listeners.length > 0) {
      const ports = [...new Set(listeners.map((candidate) => candidate.port))].sort((a, b) => a - b);
      return `nothing listens on ${name}:${port}; ${name} listens on ${ports.join(', ')}`;
    }
    const state = this.machines.stateOf(host);
    if (state === 'starting') return `${name} is not up yet: await its start()`;
    if (state === 'running') {
      const ownRefusal = this.whyRefused(name);
      return `the program on ${name} listens on no port${ownRefusal === undefined ? '' : `, and was refused itself: ${ownRefusal}`}`;
    }
    return host.isUsed ? `nothing runs on ${name} any more` : `nothing was started on ${name}`;
  }

  /** Explains a refused connection to localhost. Usually the test was written for a single machine. */
  private refusedOnLoopback(from: NodeId, port: number): Refusal {
    const others = this.programHosts().filter(({ name }) => name !== from);
    const listening = others.filter(({ network }) =>
      network.ports.owned().some((candidate) => candidate.port === port),
    );
    const isStarting = (host: Host) =>
      this.machines.stateOf(host) === 'starting' && host.network.ports.owned().length === 0;
    const [intended] = listening.length > 0 ? listening : others.filter(isStarting);
    if (intended === undefined)
      return { why: `localhost is this host, and nothing listens on its port ${port}` };
    return { why: 'localhost is this host', instead: `${intended.name}:${port}` };
  }

  private explainUnknownName(name: string): string {
    const names = this.programHosts().map((host) => host.name);
    const suggestion = didYouMean(name, names);
    if (suggestion !== '') return `there is no host "${name}"${suggestion}`;
    const knownHosts = names.length === 0 ? 'the test has named none yet' : `there are ${names.join(', ')}`;
    return `there is no host "${name}": ${knownHosts}`;
  }

  private programHosts(): Host[] {
    return [...this.machines.all()].filter(({ name }) => name !== TESTER);
  }
}
