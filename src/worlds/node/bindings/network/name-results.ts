import type { Untyped } from '../../realm/internals.ts';

/** A record of a name server, as it stands in packets. */
export interface FoundRecord {
  readonly type: string;
  readonly data: unknown;
  /** Seconds for which it may be kept. */
  readonly ttl: number;
}

/** Data of records as Node gives them, by their types. All others are texts. */
const RESULTS: Readonly<Record<string, (data: Untyped) => unknown>> = {
  MX: ({ exchange, preference }) => ({ exchange, priority: preference }),
  SRV: ({ target, port, priority, weight }) => ({ name: target, port, priority, weight }),
  TXT: (parts) => [parts].flat().map(String),
  SOA({ mname, rname, serial, refresh, retry, expire, minimum }) {
    return { nsname: mname, hostmaster: rname, serial, refresh, retry, expire, minttl: minimum };
  },
  NAPTR({ flags, services, regexp, replacement, order, preference }) {
    return { flags, service: services, regexp, replacement, order, preference };
  },
  CAA: ({ flags, tag, value }) => ({ critical: flags, [tag]: value }),
};

/** A record as Node gives it where all are of one type. */
export function resultOf({ type, data }: FoundRecord): unknown {
  return RESULTS[type]?.(data) ?? data;
}

/** A record as `resolveAny` gives it. */
export function resultOfAny(record: FoundRecord): object {
  const { type, ttl } = record;
  const result = resultOf(record);
  if (type === 'A' || type === 'AAAA') return { address: result, ttl, type };
  if (type === 'TXT') return { entries: result, type };
  return typeof result === 'object' ? { ...result, type } : { value: result, type };
}
