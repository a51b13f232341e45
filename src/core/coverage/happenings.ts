import type { NodeId } from '../faults/fault.ts';
import type { Happening, HappeningListener } from '../world/happening.ts';
import type { Coverage } from './coverage.ts';
import { mix, nameHash, textHash } from './feature-hash.ts';

/** Events of a host after which one of the same kind is unusual again. */
const MEMORY = 32;

/** Characters of a packet that say what kind it is: `PUT /jobs`, `*3\r\n$3\r\nSET`. */
const PACKET_HEAD = 16;

/**
 * Notes the coverage of unmodified programs from what their world reports: packets, calls of disks, and lines of output. A line is
 * never a cue, or a run would change with a `console.log` that is added to understand it.
 */
export function coverHappenings(coverage: Coverage): HappeningListener {
  /** Kind of the last unusual event of each host. */
  const before = new Map<NodeId, number>();
  return (happening) => {
    const { time } = happening;
    if (happening.what === 'console') {
      if (coverage.counts(time))
        for (const line of happening.text.split('\n')) coverage.note(textHash(line), time);
      return;
    }
    const [node, kind] = eventOf(happening) ?? [];
    if (node === undefined || kind === undefined || !coverage.isUnusual(kind, node, MEMORY)) return;
    coverage.note(mix(kind, before.get(node) ?? 0), time);
    before.set(node, kind);
    coverage.cue(kind, node);
  };
}

/** The host and the kind of an event that programs cause; undefined for others. */
function eventOf(happening: Happening): readonly [node: NodeId, kind: number] | undefined {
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

/** A hash of the kind of a packet: its flag, its first words, and its size to a factor of two. */
function packetHash(content: unknown): number {
  const { flag = '', text = '', bytes = 0 } = (content ?? {}) as Readonly<Record<string, never>>;
  return mix(mix(nameHash(flag), textHash(text.slice(0, PACKET_HEAD))), Math.clz32(bytes));
}
