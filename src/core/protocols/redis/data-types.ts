// How each data type of Redis is read. The dumps of `compare` and the contents of `--interleave` share this module.

type Words = [name: string, ...args: string[]];

/** The command that reads the value of a key, by the key's `TYPE`. */
export const REDIS_READS = {
  string: (key: string): Words => ['GET', key],
  hash: (key: string): Words => ['HGETALL', key],
  list: (key: string): Words => ['LRANGE', key, '0', '-1'],
  set: (key: string): Words => ['SMEMBERS', key],
  zset: (key: string): Words => ['ZRANGE', key, '0', '-1', 'WITHSCORES'],
  stream: (key: string): Words => ['XRANGE', key, '-', '+'],
  array: (key: string): Words => ['ARSCAN', key, '0', String(Number.MAX_SAFE_INTEGER)],
};

/** The command that reads a stream with its consumer groups, since Redis 6. */
export function readFullStream(key: string): Words {
  return ['XINFO', 'STREAM', key, 'FULL', 'COUNT', '0'];
}

/** A consumer group, without its times. */
export interface ConsumerGroup {
  readonly name: string;
  readonly lastDelivered: string;
  readonly entriesRead: unknown;
  /** The entries that were delivered `count` times, but not acknowledged. */
  readonly pending: readonly { readonly id: string; readonly consumer: string; readonly count: unknown }[];
  readonly consumers: readonly unknown[];
}

/** Extracts the consumer groups from the reply to `readFullStream`. */
export function consumerGroupsIn(reply: unknown): ConsumerGroup[] {
  return (fieldsOf(reply).groups as unknown[]).map(fieldsOf).map((group) => ({
    name: group.name as string,
    lastDelivered: group['last-delivered-id'] as string,
    entriesRead: group['entries-read'],
    pending: (group.pending as [string, string, unknown, unknown][]).map(([id, consumer, , count]) => ({
      id,
      consumer,
      count,
    })),
    consumers: (group.consumers as unknown[]).map((consumer) => fieldsOf(consumer).name),
  }));
}

/** Converts a reply of alternating names and values. */
export function fieldsOf(reply: unknown): Record<string, unknown> {
  if (!Array.isArray(reply)) return { ...(reply as object) };
  return Object.fromEntries(reply.flatMap((name, i) => (i % 2 === 0 ? [[name, reply[i + 1]]] : [])));
}
