// Converts Redis keys to rows of plain JSON.

import { shapeOf } from '../../../../checkers/comparison/generated-values.ts';
import { consumerGroupsIn, fieldsOf } from './data-types.ts';
import type { Reply } from './resp.ts';
import { decoded } from './text.ts';

/** Keys of the same shape form a table, as in `session:#`. */
export function tableOf(key: string): string {
  return shapeOf(decoded(key));
}

/** The fields that identify a row. A number at the end of a key is an ID, which may be renamed. */
export function nameOf(key: string): { readonly key: string; readonly id?: string } {
  const id = /(?:^|:)(\d+)$/.exec(key)?.[1];
  return id === undefined ? { key: decoded(key) } : { key: decoded(key).slice(0, -id.length), id };
}

/** Converts the reply that has the value of a key. The IDs of stream entries are times, and are omitted. */
export function valueIn(type: string, reply: Reply): unknown {
  if (!Array.isArray(reply)) return plain(type === 'string' ? withoutCachedCount(reply) : reply);
  switch (type) {
    case 'hash': {
      const fields = Object.entries(fieldsOf(reply)).sort(([a], [b]) => (a < b ? -1 : 1));
      return Object.fromEntries(fields.map(([name, value]) => [decoded(name), plain(value)]));
    }
    case 'set':
      return reply.toSorted().map((member) => ({ member: plain(member) }));
    case 'zset':
      return reply.flatMap((member, i) =>
        i % 2 === 0 ? [{ member: plain(member), score: reply[i + 1] }] : [],
      );
    case 'stream':
      return (reply as Reply[][]).map(([, fields]) => ({ fields: plain(fields) }));
    default:
      return plain(reply);
  }
}

/** Describes the consumer groups of a stream by the entries that they have yet to receive or to acknowledge. */
export function groupsIn(stream: Reply): unknown[] {
  const entries = new Map(fieldsOf(stream).entries as [string, Reply][]);
  return consumerGroupsIn(stream).map(({ name, lastDelivered, pending }) => {
    const last = orderOf(lastDelivered);
    return {
      name: decoded(name),
      undelivered: [...entries.keys()].filter((id) => orderOf(id) > last).length,
      pending: pending.map(({ id, consumer }) => ({
        consumer: decoded(consumer),
        fields: plain(entries.get(id)),
      })),
    };
  });
}

/** Formats a time in ms since 1970. Redis accepts later times than `Date`. */
export function timeOf(time: number): string {
  return new Date(Math.min(time, 8.64e15)).toISOString();
}

function orderOf(entryId: string): bigint {
  const [time, sequence] = entryId.split('-');
  return (BigInt(time!) << 64n) + BigInt(sequence!);
}

/** Clears the cache in the header of a HyperLogLog, which `PFCOUNT` updates. */
function withoutCachedCount(reply: Reply): Reply {
  return typeof reply === 'string' && reply.startsWith('HYLL') && reply.slice(5, 8) === '\0\0\0'
    ? reply.slice(0, 8) + reply.slice(16)
    : reply;
}

/** Decodes strings, and parses JSON objects and arrays. */
function plain(reply: unknown): unknown {
  if (Array.isArray(reply)) return reply.map(plain);
  if (typeof reply !== 'string') return reply ?? null;
  const text = decoded(reply);
  try {
    return /^[[{]/.test(text) ? JSON.parse(text) : text;
  } catch {
    return text;
  }
}
