import { ERRNO } from '../../kernel/errno.ts';
import type { Thread } from '../../kernel/kernel.ts';
import type { Answers, Handler } from '../handler.ts';
import { list, ROOM_AT } from './listings.ts';
import { realPaths, seenPath } from './real-paths.ts';

const PATH_MAX = 4096;

/** Links in /proc whose target depends on the calling thread. */
const SELF_LINKS: ReadonlyMap<string, (thread: Thread) => string> = new Map([
  ['/proc/self', ({ process }) => String(process.id)],
  ['/proc/thread-self', ({ process, id }) => `${process.id}/task/${id}`],
]);

const readLink =
  (pathArg: number): Handler =>
  (thread) => {
    const { files } = thread.process.machine;
    if (thread.int(pathArg + 2) <= 0) return ERRNO.EINVAL;
    const own = SELF_LINKS.get(thread.text(thread.argument(pathArg)))?.(thread);
    if (own !== undefined) {
      const part = Buffer.from(own).subarray(0, thread.argument(pathArg + 2));
      thread.put(thread.argument(pathArg + 1), part);
      return part.length;
    }
    const length = thread.native({
      ...realPaths(thread, pathArg),
      [pathArg + 1]: ROOM_AT,
      [pathArg + 2]: PATH_MAX,
    });
    if (length < 0) return length;
    const real = thread.read(ROOM_AT, length).toString();
    // Translate the inodes of pipes and sockets, as in pipe:[4026].
    const named = real.replace(/^(\w+:\[)(\d+)(?=\]$)/, (_, kind, id) => kind + files.inode(0n, BigInt(id)));
    const path = Buffer.from(files.textOfLink(seenPath(thread, pathArg), named));
    const part = path.subarray(0, thread.argument(pathArg + 2));
    thread.put(thread.argument(pathArg + 1), part);
    return part.length;
  };

export const FOLDER_CALLS: Answers = {
  readlink: readLink(0),
  readlinkat: readLink(1),
  getcwd(thread) {
    const length = thread.native({ 0: ROOM_AT, 1: PATH_MAX });
    if (length < 0) return length;
    const { files } = thread.process.machine;
    const path = Buffer.from(`${files.seen(thread.read(ROOM_AT, length - 1).toString())}\0`);
    if (path.length > thread.argument(1)) return ERRNO.ERANGE;
    thread.put(thread.argument(0), path);
    return path.length;
  },
  getdents: list,
  getdents64: list,
};
