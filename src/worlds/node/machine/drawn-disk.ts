import type { FileSystemKind } from '../../../core/faults/durability.ts';
import type { Latency } from '../../../core/faults/latency.ts';
import type { RandomStream } from '../../../core/world/random.ts';

/** Time of an asynchronous call for files: the way to a thread and back, and the work on the page cache. */
const FILE_CALL: Latency = { base: 20_000, tail: 30_000 };

/**
 * Doublings between a quick disk and a busy or distant one, whose calls take 15 ms. Each machine draws its own speed, so that in
 * some runs programs interleave as they do on slow disks.
 */
const SLOWER = 10;

/**
 * File systems of real servers: the defaults of Debian and Ubuntu, and of Red Hat and Amazon Linux. Each machine draws one,
 * since they lose different things with the power.
 */
export const FILE_SYSTEMS = ['ext4', 'xfs'] as const;

/** Draws the file system of a machine from its random stream. */
export function drawFileSystem(random: RandomStream): FileSystemKind {
  return random.fork('file-system').pick(FILE_SYSTEMS);
}

/** Draws the latency of a machine's asynchronous calls for files. */
export function drawFileCalls(random: RandomStream): Latency {
  return { ...FILE_CALL, tail: FILE_CALL.tail * 2 ** random.fork('file-calls').int(SLOWER) };
}
