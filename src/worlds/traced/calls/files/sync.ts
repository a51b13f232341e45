import { outside } from '../../../../core/determinism/thread-state.ts';
import { syncDuration } from '../../../../core/faults/disk.ts';
import { lookBehind } from '../../disk/look-at.ts';
import { ERRNO } from '../../kernel/errno.ts';
import type { Answers, Handler } from '../handler.ts';

/** How long a sync takes is drawn; the real disk is not asked. What was written until it began is safe when it is over. */
const sync =
  (dataOnly: boolean): Handler =>
  (thread) => {
    const { machine } = thread.process;
    const { disk, schedule } = machine;
    const path = `/proc/${thread.tracee.tid}/fd/${thread.int(0)}`;
    if (thread.process.table.get(thread.int(0)) !== undefined) return ERRNO.EINVAL;
    const about = outside(() => lookBehind(path));
    if (about === null) return ERRNO.EBADF;
    if (about.isCharacterDevice()) return ERRNO.EINVAL;
    if (thread.isLate) {
      outside(() => disk.sync(path, thread.done, dataOnly, about));
      return 0;
    }
    if (disk.policy.eio > 0 && schedule.chance(disk.policy.eio)) return ERRNO.EIO;
    thread.done = disk.now;
    thread.isSyncing = true;
    return thread.waitFor(
      [],
      thread.within(() => machine.after(syncDuration(disk.policy, schedule))),
    );
  };

const syncAll: Handler = (thread) => {
  thread.process.machine.disk.syncAll();
  return 0;
};

export const SYNC_CALLS: Answers = {
  fsync: sync(false),
  fdatasync: sync(true),
  sync: syncAll,
  syncfs: syncAll,
  sync_file_range(thread) {
    const KNOWN_FLAGS = 7;
    const [begin, length] = [thread.long(1), thread.long(2)];
    const about = outside(() => lookBehind(`/proc/${thread.tracee.tid}/fd/${thread.int(0)}`));
    if (about === null) return ERRNO.EBADF;
    if ((thread.int(3) & ~KNOWN_FLAGS) !== 0 || begin < 0 || length < 0) return ERRNO.EINVAL;
    return about.isFile() || about.isDirectory() || about.isBlockDevice() ? 0 : ERRNO.ESPIPE;
  },
};
