import type { NodeId } from '../faults/fault.ts';
import type { Happening, HappeningListener } from '../world/happening.ts';
import type { Coverage } from './coverage.ts';
import { mix, nameHash, textHash } from './feature-hash.ts';

/** An event is unusual if its kind was not among this many previous events of its host. */
const RECENT_EVENTS = 32;

/** Number of leading characters that identify a packet's kind, as in `PUT /jobs` or `*3\r\n$3\r\nSET`. */
const PACKET_PREFIX_LENGTH = 16;

/**
 * Derives the coverage of unmodified programs from their packets, disk calls and output lines. An output line is never
 * a cue; otherwise adding a `console.log` for debugging would change the run.
 */
export function coverHappenings(coverage: Coverage): HappeningListener {
  /** Kind of the last unusual event of each host. */
  const previous = new Map<NodeId, number>();
  return (happening) => {
    const { time } = happening;
    if (happening.what === 'console') {
      if (coverage.counts(time))
        for (const line of happening.text.split('\n')) coverage.note(textHash(line), time);
      return;
    }
    const [node, kind] = eventOf(happening) ?? [];
    if (node === undefined || kind === undefined || !coverage.isUnusual(kind, node, RECENT_EVENTS)) return;
    coverage.note(mix(kind, previous.get(node) ?? 0), time);
    previous.set(node, kind);
    coverage.cue(kind, node);
  };
}

/** Returns the host and the kind of a network or disk event, or undefined for any other event. */
function eventOf(happening: Happening): readonly [node: NodeId, kind: number] | undefined {
  if ('isTraced' in happening) return undefined;
  switch (happening.what) {
    case 'sent':
      return [String(happening.from), mix(1, packetHash(happening.content))];
    case 'received':
      return [String(happening.to), mix(2, packetHash(happening.content))];
    case 'disk':
      return [happening.node, mix(nameHash(happening.call), textHash(happening.file))];
    case 'synced':
      return [happening.node, mix(3, textHash(happening.tag))];
    default:
      return undefined;
  }
}

/** Hashes the shape of a packet: its flag, its first words, and its size rounded to a power of two. */
function packetHash(content: unknown): number {
  const { flag = '', text = '', bytes = 0 } = (content ?? {}) as Readonly<Record<string, never>>;
  return mix(mix(nameHash(flag), textHash(text.slice(0, PACKET_PREFIX_LENGTH))), Math.clz32(bytes));
}
