import type { FileSystemKind } from '../../../core/faults/durability.ts';
import type { Latency } from '../../../core/faults/latency.ts';
import type { RandomStream } from '../../../core/world/random.ts';

/** Base latency of an asynchronous file call: the round trip to a pool thread, and the work in the page cache. */
const FILE_CALL_LATENCY: Latency = { base: 20_000, tail: 30_000 };

/**
 * Number of disk speed levels. Each level doubles the tail latency, up to 15 ms for a busy or remote disk. Each machine
 * picks a random level, so that some runs show the interleavings that slow disks cause.
 */
const SPEED_LEVELS = 10;

/**
 * The default file systems of Debian and Ubuntu (ext4) and of Red Hat and Amazon Linux (xfs). Each machine picks one at
 * random, because they lose different changes in a power loss.
 */
export const FILE_SYSTEMS = ['ext4', 'xfs'] as const;

/** Picks a machine's file system at random. */
export function drawFileSystem(random: RandomStream): FileSystemKind {
  return random.fork('file-system').pick(FILE_SYSTEMS);
}

/** Picks the latency of a machine's asynchronous file calls at random. */
export function drawFileCalls(random: RandomStream): Latency {
  return {
    ...FILE_CALL_LATENCY,
    tail: FILE_CALL_LATENCY.tail * 2 ** random.fork('file-calls').int(SPEED_LEVELS),
  };
}
