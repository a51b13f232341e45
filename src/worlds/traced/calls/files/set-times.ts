import { outside } from '../../../../core/determinism/thread-state.ts';
import { tryStat } from '../../disk/real-files.ts';
import type { FileTime } from '../../kernel/files/file-times.ts';
import type { Thread } from '../../kernel/kernel.ts';
import type { Handler, HandlerTable } from '../handler.ts';
import { isOpenHostFile } from './attributes.ts';
import { pathOf } from './file-names.ts';
import { change, realPaths } from './real-paths.ts';

/**
 * Builds a handler of the utimes(2) family from the indexes of its path and times arguments. The real kernel sets the timestamps too, but programs
 * see the virtual timestamps recorded here. For `unit`, see `readTimes`.
 */
const utimesHandler =
  (pathArg: number | null, timesArg: number, unit: 1 | 1_000 | null): Handler =>
  (thread) => {
    const { files } = thread.process.machine;
    const at = thread.argument(timesArg);
    const isByDescriptor = pathArg === null || thread.argument(pathArg) === 0;
    if (!isByDescriptor) outside(() => change(thread, pathArg));
    const file = outside(() =>
      isByDescriptor ? `/proc/${thread.tracee.tid}/fd/${thread.int(0)}` : pathOf(thread, pathArg),
    );
    const [accessed, modified] = at === 0 ? (['now', 'now'] as const) : readTimes(thread, at, unit);
    if (isByDescriptor && isOpenHostFile(thread, thread.int(0))) return 0;
    const result = thread.native(isByDescriptor ? {} : realPaths(thread, pathArg));
    const stats = result === 0 ? outside(() => tryStat(file)) : null;
    if (stats !== null) files.times.set(stats, accessed, modified);
    return result;
  };

export const UTIME_NOW = 0x3fff_ffffn;
export const UTIME_OMIT = 0x3fff_fffen;

/** Reads the access and modification times. `unit` is the resolution of the fractional part in ns, or null for utime(2), which has only seconds. */
function readTimes(
  thread: Thread,
  at: number,
  unit: 1 | 1_000 | null,
): [FileTime | 'now' | null, FileTime | 'now' | null] {
  const bytes = thread.copy(at, unit === null ? 16 : 32);
  const time = (i: number): FileTime | 'now' | null => {
    if (unit === null) return { seconds: bytes.readBigInt64LE(8 * i), nanos: 0n };
    const fraction = bytes.readBigInt64LE(16 * i + 8);
    if (unit === 1 && fraction === UTIME_NOW) return 'now';
    return unit === 1 && fraction === UTIME_OMIT
      ? null
      : { seconds: bytes.readBigInt64LE(16 * i), nanos: fraction * BigInt(unit) };
  };
  return [time(0), time(1)];
}

export const FILE_TIME_CALLS: HandlerTable = {
  utime: utimesHandler(0, 1, null),
  utimes: utimesHandler(0, 1, 1_000),
  futimesat: utimesHandler(1, 2, 1_000),
  utimensat: utimesHandler(1, 2, 1),
};
