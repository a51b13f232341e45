import { outside } from '../../../../core/determinism/thread-state.ts';
import { SignalDescription } from '../../descriptors/signals.ts';
import { openState } from '../../disk/open-state.ts';
import { tryStat } from '../../disk/real-files.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { type Outcome, PASS_THROUGH, type Thread } from '../../kernel/kernel.ts';
import type { HandlerTable } from '../handler.ts';
import { readSignals } from '../processes/signals.ts';
import { readFrom, writeTo } from './bytes.ts';
import { writeFile } from './file-writes.ts';
import { type IoBuffer, readIovecs, singleBuffer, totalLength } from './io-buffers.ts';

/** The buffers of a call such as `readv` or `writev`. */
const iovecBuffers = (thread: Thread): IoBuffer[] => readIovecs(thread, thread.argument(1), thread.int(2));

/** Passes a file read to the real kernel, unless it includes a bad block. `at` is the offset, or null for the file position. */
function readFile(thread: Thread, into: (thread: Thread) => readonly IoBuffer[], at: number | null): Outcome {
  const { disk } = thread.process.machine;
  if (!disk.hasBadBlocks) return PASS_THROUGH;
  const fd = thread.int(0);
  const stats = outside(() => tryStat(`/proc/${thread.tracee.tid}/fd/${fd}`));
  if (!stats?.isFile()) return PASS_THROUGH;
  const from = at ?? outside(() => openState(thread, fd)).position;
  const badOffset = disk.firstUnreadable(stats, from, totalLength(into(thread)));
  if (badOffset === null) return PASS_THROUGH;
  // Linux returns the bytes before the bad block, and fails the next read.
  return badOffset > from && into === singleBuffer ? thread.native({ 2: badOffset - from }) : ERRNO.EIO;
}

export const READ_CALLS: HandlerTable = {
  pread64: (thread) => readFile(thread, singleBuffer, thread.long(3)),
  preadv: (thread) => readFile(thread, iovecBuffers, thread.long(3)),
  read(thread) {
    const { description } = thread;
    if (description === undefined) return readFile(thread, singleBuffer, null);
    if (description instanceof SignalDescription) return readSignals(thread, description);
    return readFrom(thread, description, singleBuffer(thread));
  },
  readv(thread) {
    const { description } = thread;
    if (description === undefined) return readFile(thread, iovecBuffers, null);
    return readFrom(thread, description, iovecBuffers(thread));
  },
  write(thread) {
    const { description } = thread;
    if (description === undefined) return writeFile(thread, singleBuffer(thread), { at: null });
    thread.process.timeSlice.use(thread.int(0));
    return writeTo(thread, description, singleBuffer(thread));
  },
  writev(thread) {
    const { description } = thread;
    const from = iovecBuffers(thread);
    return description === undefined
      ? writeFile(thread, from, { at: null })
      : writeTo(thread, description, from);
  },
  preadv2(thread) {
    const { description } = thread;
    const CURRENT_POSITION = -1;
    if (description === undefined)
      return readFile(thread, iovecBuffers, thread.long(3) === CURRENT_POSITION ? null : thread.long(3));
    if (thread.long(3) !== CURRENT_POSITION) return ERRNO.ESPIPE;
    return readFrom(thread, description, iovecBuffers(thread));
  },
};
