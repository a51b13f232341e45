import type { FileSystemKind } from '../../../core/faults/durability.ts';
import type { Latency } from '../../../core/faults/latency.ts';
import type { RandomStream } from '../../../core/world/random.ts';

/** Base latency of an asynchronous file call: the round trip to a pool thread, and the work in the page cache. */
const FILE_CALL: Latency = { base: 20_000, tail: 30_000 };

/**
 * Number of speed levels, each doubling the tail latency, from a fast disk up to a busy or remote one (15 ms). Each
 * machine draws its own, so that some runs interleave programs as slow disks do.
 */
const SPEED_LEVELS = 10;

/**
 * The default file systems of Debian and Ubuntu (ext4) and of Red Hat and Amazon Linux (xfs). Each machine draws one,
 * since they lose different changes in a power loss.
 */
export const FILE_SYSTEMS = ['ext4', 'xfs'] as const;

/** Draws the file system of a machine from its random stream. */
export function drawFileSystem(random: RandomStream): FileSystemKind {
  return random.fork('file-system').pick(FILE_SYSTEMS);
}

/** Draws the latency of a machine's asynchronous file calls. */
export function drawFileCalls(random: RandomStream): Latency {
  return { ...FILE_CALL, tail: FILE_CALL.tail * 2 ** random.fork('file-calls').int(SPEED_LEVELS) };
}
