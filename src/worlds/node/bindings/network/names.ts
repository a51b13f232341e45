import type { Question } from 'dns-packet';
import { NAME_SERVER, PORT } from '../../../sim/names/name-server.ts';
import { recordsOf, reverseName, TTL_SECONDS } from '../../../sim/names/records.ts';
import { serviceAt } from '../../../sim/names/services.ts';
import { isLoopback, isNearby, isVersion6, mapped } from '../../../sim/sockets/address.ts';
import type { Binding, Untyped } from '../../realm/internals.ts';
import { adopt } from '../adopt.ts';
import { errnoOf, OK } from '../errno.ts';
import { changed } from '../lent.ts';
import type { Owner } from '../owner.ts';
import { askServers, type RetryPolicy, type Server } from './name-client.ts';
import { type FoundRecord, resultOf, resultOfAny } from './name-results.ts';
import { requestClass } from './request.ts';

/** Virtual duration of a lookup in /etc/hosts on libuv's thread pool. */
const LOOKUP_NS = 100_000;

/** The default timeout and number of tries of c-ares. */
const DEFAULT_RETRIES: RetryPolicy = { timeout: 5_000, tries: 4 };

/** `internalBinding('cares_wrap')`: name resolution, which knows only the simulated machines. */
export function names(owner: Owner, real: Binding): Binding {
  const lookup = (name: string) => owner.here.network.names.lookup(name, owner.here.name);
  const nameOf = (address: string) => owner.here.network.names.nameOf(address, owner.here.name);

  /** Copies items into an array of the program's realm. */
  const listOf = (items: readonly unknown[]) => owner.realm.global.Array.from(items);

  const answer = (request: Untyped, ...result: readonly unknown[]) => {
    owner.async.captured(request);
    owner.later(LOOKUP_NS, () => owner.async.as(request, () => request.oncomplete(...result)));
    return OK;
  };

  /** `order` is a `DNS_ORDER_*` constant or, in older versions, the `verbatim` flag. */
  const getaddrinfo = (request: Untyped, name: string, family: number, hints = 0, order: unknown = 0) => {
    const all = lookup(name);
    let found = all.filter((address) => family === 0 || isVersion6(address) === (family === 6));
    if (found.length === 0 && family === 6 && hints & real.AI_V4MAPPED) found = all.map(mapped);
    if (found.length === 0) return answer(request, errnoOf('EAI_NONAME'));
    const first = order === false || (order !== 0 && order === real.DNS_ORDER_IPV4_FIRST) ? 4 : 6;
    if (order !== 0 && order !== true) found = found.toSorted((a, b) => rank(a, first) - rank(b, first));
    return answer(request, null, listOf(found));
  };

  const getnameinfo = (request: Untyped, address: string, port: number) =>
    answer(request, null, nameOf(address) ?? address, serviceAt(port) ?? String(port));

  /** The DNS client behind `dns.Resolver`. */
  class ChannelWrap {
    private servers: readonly Server[] = [[NAME_SERVER, PORT]];
    private readonly patience: RetryPolicy;

    constructor(timeout = -1, tries = DEFAULT_RETRIES.tries) {
      this.patience = { timeout: timeout > 0 ? timeout : DEFAULT_RETRIES.timeout, tries };
    }

    getServers(): unknown {
      return listOf(this.servers.map(listOf));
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
      const programServers = this.servers.filter(isProgram);
      if (programServers.length > 0) {
        owner.async.captured(request);
        const question = { name, type } as Question;
        askServers(owner, programServers, question, this.patience, (error, answers) => {
          const records = answers.filter((one) => one.type !== 'OPT') as FoundRecord[];
          owner.async.as(request, () => request.oncomplete(...resultsOf(error ?? records, type)));
        });
        return OK;
      }
      const { network } = owner.here;
      const records = recordsOf(network.names, name, network.name);
      const found = records?.map((record) => ({ ...record, ttl: TTL_SECONDS })) ?? 'ENOTFOUND';
      return answer(request, ...resultsOf(found, type));
    }
  }

  /** Returns the callback's arguments: an error, or the results and their TTLs. */
  const resultsOf = (records: readonly FoundRecord[] | string, type: string): readonly unknown[] => {
    if (typeof records === 'string') return [records];
    const found = records.filter((record) => type === 'ANY' || record.type === type);
    if (found.length === 0) return ['ENODATA'];
    const results = adopt(owner.realm, found.map(type === 'ANY' ? resultOfAny : resultOf));
    return [null, type === 'SOA' ? results[0] : results, listOf(found.map(({ ttl }) => ttl))];
  };
  for (const name of Object.getOwnPropertyNames(real.ChannelWrap.prototype))
    if (name.startsWith('query'))
      Object.defineProperty(ChannelWrap.prototype, name, {
        value(this: ChannelWrap, request: Untyped, asked: string) {
          return this.query(request, asked, name.slice('query'.length).toUpperCase());
        },
      });

  return changed(real, {
    ChannelWrap,
    GetAddrInfoReqWrap: requestClass('GetAddrInfoReqWrap'),
    GetNameInfoReqWrap: requestClass('GetNameInfoReqWrap'),
    QueryReqWrap: requestClass('QueryReqWrap'),
    getaddrinfo,
    getnameinfo,
  });
}

function rank(address: string, first: 4 | 6): number {
  return isVersion6(address) === (first === 6) ? 0 : 1;
}

/**
 * Whether a name server's address could belong to a simulated program. There is no internet, so all other addresses
 * respond like the machine's built-in resolver.
 */
function isProgram([address, port]: Server): boolean {
  return isNearby(address) || (isLoopback(address) && !(address === NAME_SERVER && port === PORT));
}
