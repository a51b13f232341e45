import type { Question } from 'dns-packet';
import { NAME_SERVER, PORT } from '../../../sim/names/name-server.ts';
import { recordsOf, reverseName, TTL_SECONDS } from '../../../sim/names/records.ts';
import { serviceAt } from '../../../sim/names/services.ts';
import { isLoopback, isNearby, isVersion6, mapped } from '../../../sim/sockets/address.ts';
import type { Binding, Untyped } from '../../realm/internals.ts';
import { adopt } from '../adopt.ts';
import { errnoOf, OK } from '../errno.ts';
import type { Owner } from '../owner.ts';
import { withOverrides } from '../pass-through.ts';
import { queryServers, type RetryPolicy, type Server } from './name-client.ts';
import { type FoundRecord, resultOf, resultOfAny } from './name-results.ts';
import { requestClass } from './request.ts';

/** Virtual duration of a lookup in /etc/hosts on libuv's thread pool. */
const LOOKUP_NS = 100_000;

/** The default timeout and number of tries of c-ares. */
const DEFAULT_RETRIES: RetryPolicy = { timeout: 5_000, tries: 4 };

/** `internalBinding('cares_wrap')`: name resolution, which knows only the simulated machines. */
export function caresWrap(owner: Owner, real: Binding): Binding {
  const lookup = (name: string) => owner.here.network.names.lookup(name, owner.here.name);
  const nameOf = (address: string) => owner.here.network.names.nameOf(address, owner.here.name);

  /** Copies items into an array of the program's realm. */
  const realmArray = (items: readonly unknown[]) => owner.realm.global.Array.from(items);

  const respond = (request: Untyped, ...result: readonly unknown[]) => {
    owner.async.captured(request);
    owner.later(LOOKUP_NS, () => owner.async.as(request, () => request.oncomplete(...result)));
    return OK;
  };

  /** `order` is a `DNS_ORDER_*` constant. */
  const getaddrinfo = (request: Untyped, name: string, family: number, hints = 0, order = 0) => {
    const addresses = lookup(name);
    let found = addresses.filter((address) => family === 0 || isVersion6(address) === (family === 6));
    if (found.length === 0 && family === 6 && hints & real.AI_V4MAPPED) found = addresses.map(mapped);
    if (found.length === 0) return respond(request, errnoOf('EAI_NONAME'));
    const preferredFamily = order === real.DNS_ORDER_IPV4_FIRST ? 4 : 6;
    if (order !== real.DNS_ORDER_VERBATIM)
      found = found.toSorted((a, b) => rank(a, preferredFamily) - rank(b, preferredFamily));
    return respond(request, null, realmArray(found));
  };

  const getnameinfo = (request: Untyped, address: string, port: number) =>
    respond(request, null, nameOf(address) ?? address, serviceAt(port) ?? String(port));

  /** The DNS client behind `dns.Resolver`. */
  class ChannelWrap {
    private servers: readonly Server[] = [[NAME_SERVER, PORT]];
    private readonly retryPolicy: RetryPolicy;

    constructor(timeout = -1, tries = DEFAULT_RETRIES.tries) {
      this.retryPolicy = { timeout: timeout > 0 ? timeout : DEFAULT_RETRIES.timeout, tries };
    }

    getServers(): unknown {
      return realmArray(this.servers.map(realmArray));
    }

    setServers(servers: readonly (readonly [family: number, address: string, port: number])[]): number {
      this.servers = servers.map(([, address, port]) => [address, port]);
      return OK;
    }

    setLocalAddress(): void {}
    cancel(): void {}

    getHostByAddr(request: Untyped, address: string): number {
      return this.query(request, reverseName(address), 'PTR');
    }

    /** `type` is a record type, or `ANY`. */
    query(request: Untyped, name: string, type: string): number {
      const programServers = this.servers.filter(mayBeProgram);
      if (programServers.length > 0) {
        owner.async.captured(request);
        const question = { name, type } as Question;
        queryServers(owner, programServers, question, this.retryPolicy, (error, answers) => {
          const records = answers.filter((record) => record.type !== 'OPT') as FoundRecord[];
          owner.async.as(request, () => request.oncomplete(...resultsOf(error ?? records, type)));
        });
        return OK;
      }
      const { network } = owner.here;
      const records = recordsOf(network.names, name, network.name);
      const found = records?.map((record) => ({ ...record, ttl: TTL_SECONDS })) ?? 'ENOTFOUND';
      return respond(request, ...resultsOf(found, type));
    }
  }

  /** Returns the callback's arguments: an error, or the results and their TTLs. */
  const resultsOf = (records: readonly FoundRecord[] | string, type: string): readonly unknown[] => {
    if (typeof records === 'string') return [records];
    const found = records.filter((record) => type === 'ANY' || record.type === type);
    if (found.length === 0) return ['ENODATA'];
    const results = adopt(owner.realm, found.map(type === 'ANY' ? resultOfAny : resultOf));
    return [null, type === 'SOA' ? results[0] : results, realmArray(found.map(({ ttl }) => ttl))];
  };
  for (const name of Object.getOwnPropertyNames(real.ChannelWrap.prototype))
    if (name.startsWith('query'))
      Object.defineProperty(ChannelWrap.prototype, name, {
        value(this: ChannelWrap, request: Untyped, hostname: string) {
          return this.query(request, hostname, name.slice('query'.length).toUpperCase());
        },
      });

  return withOverrides(real, {
    ChannelWrap,
    GetAddrInfoReqWrap: requestClass('GetAddrInfoReqWrap'),
    GetNameInfoReqWrap: requestClass('GetNameInfoReqWrap'),
    QueryReqWrap: requestClass('QueryReqWrap'),
    getaddrinfo,
    getnameinfo,
  });
}

function rank(address: string, preferredFamily: 4 | 6): number {
  return isVersion6(address) === (preferredFamily === 6) ? 0 : 1;
}

/**
 * Whether a name server's address could belong to a simulated program. There is no internet, so the machine's built-in
 * resolver answers queries to all other addresses.
 */
function mayBeProgram([address, port]: Server): boolean {
  return isNearby(address) || (isLoopback(address) && !(address === NAME_SERVER && port === PORT));
}
