import { readdirSync, readlinkSync, realpathSync, type Stats, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { outside } from '../../../../core/determinism/thread-state.ts';
import {
  type FileWatcher,
  IN_ACCESS,
  IN_ALL_EVENTS,
  IN_ATTRIB,
  IN_CLOSE_NOWRITE,
  IN_CLOSE_WRITE,
  IN_CREATE,
  IN_DELETE,
  IN_DELETE_SELF,
  IN_DONT_FOLLOW,
  IN_ISDIR,
  IN_MODIFY,
  IN_MOVED_FROM,
  IN_MOVED_TO,
  IN_ONLYDIR,
  IN_OPEN,
  Watcher,
} from '../../descriptors/watcher.ts';
import { lookAt, lookBehind } from '../../disk/look-at.ts';
import { openState } from '../../disk/open-state.ts';
import { idOf } from '../../disk/volatile-names.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { O_ACCMODE, O_CREAT, O_PATH, O_TRUNC } from '../../kernel/files/open-flags.ts';
import { type Kernel, type Outcome, PASS_THROUGH, type Thread, WAITS } from '../../kernel/kernel.ts';
import { CALL, type CallName, numbersOf } from '../../trace/calls.ts';
import { standIn } from '../descriptors.ts';
import type { Answers, Handler } from '../handler.ts';
import { isOpen } from '../open-descriptor.ts';
import { seenPath } from './real-paths.ts';
import { UTIME_OMIT } from './set-times.ts';

const begin =
  (flags: number | null): Handler =>
  (thread) => {
    const { watchers } = thread.process.machine;
    const watcher = new Watcher((one) => watchers.delete(one));
    watchers.add(watcher);
    return standIn(thread, thread.native(), watcher, flags === null ? 0 : thread.int(flags));
  };

export const WATCHING_CALLS: Answers = {
  inotify_init: begin(null),
  inotify_init1: begin(0),
  inotify_add_watch(thread) {
    const watcher = watcherOf(thread);
    if (typeof watcher === 'number') return watcher;
    thread.copy(thread.argument(1), 1);
    const mask = thread.int(2);
    if ((mask & IN_ALL_EVENTS) === 0) return ERRNO.EINVAL;
    const path = outside(() => settled(thread, seenPath(thread, 1), (mask & IN_DONT_FOLLOW) !== 0));
    if (path === null) return ERRNO.ENOENT;
    const isFolder = outside(() => about(thread, path))?.isDirectory() ?? false;
    return (mask & IN_ONLYDIR) !== 0 && !isFolder ? ERRNO.ENOTDIR : watcher.add(path, mask);
  },
  inotify_rm_watch(thread) {
    const watcher = watcherOf(thread);
    return typeof watcher === 'number' ? watcher : watcher.remove(thread.int(1));
  },
};

function watcherOf(thread: Thread): Watcher | number {
  const watcher = thread.description;
  if (watcher instanceof Watcher) return watcher;
  return watcher === undefined && !isOpen(thread, thread.int(0)) ? ERRNO.EBADF : ERRNO.EINVAL;
}

/** A path without symbolic links, or with none but the last part, as programs see it; null where nothing is there. */
function settled(thread: Thread, path: string, keepsLink = false): string | null {
  const { files } = thread.process.machine;
  try {
    if (keepsLink && about(thread, path)?.isSymbolicLink())
      return join(settled(thread, dirname(path)) ?? '/', basename(path));
    return files.seen(realpathSync(files.real(path)));
  } catch {
    return null;
  }
}

/** A path whose last part may not be there, or be a link itself. */
function named(thread: Thread, place: number): string {
  const path = seenPath(thread, place);
  return join(settled(thread, dirname(path)) ?? dirname(path), basename(path));
}

type Report = (path: string, what: number, cookie?: number) => void;

/** Looks at a file before a call changes it; gives a function that reports afterwards what has happened. */
type Change = (thread: Thread, report: Report) => () => void;

const create =
  (place: number, isFolder = false): Change =>
  (thread, report) => {
    const path = named(thread, place);
    return () => report(path, IN_CREATE | (isFolder ? IN_ISDIR : 0));
  };

const remove =
  (place: number): Change =>
  (thread, report) => {
    const path = named(thread, place);
    const file = about(thread, path);
    const isFolder = file?.isDirectory() ?? false;
    const { machine } = thread.process;
    const reportItself = (what: number) => {
      for (const watcher of machine.watchers) watcher.report(path, what);
    };
    return () => {
      // One name less, or no folder any more.
      reportItself(isFolder ? IN_DELETE_SELF : IN_ATTRIB);
      report(path, IN_DELETE | (isFolder ? IN_ISDIR : 0));
      const isLast = file?.nlink === (file && machine.disk.pinned.has(idOf(file)) ? 2 : 1);
      if (!isFolder && isLast && !isOpenSomewhere(machine, file!)) reportItself(IN_DELETE_SELF);
    };
  };

const rename =
  (from: number, to: number): Change =>
  (thread, report) => {
    const [before, after] = [named(thread, from), named(thread, to)];
    const kind = about(thread, before)?.isDirectory() ? IN_ISDIR : 0;
    return () => {
      const cookie = ++thread.process.machine.lastMove;
      report(before, IN_MOVED_FROM | kind, cookie);
      report(after, IN_MOVED_TO | kind, cookie);
      for (const watcher of thread.process.machine.watchers) watcher.follow(before, after);
    };
  };

const open =
  (place: number, flags: number | null): Change =>
  (thread, report) => {
    const how = flags === null ? O_CREAT | O_TRUNC : thread.int(flags);
    if ((how & O_PATH) !== 0) return () => {};
    const path = settled(thread, seenPath(thread, place)) ?? named(thread, place);
    const before = about(thread, path);
    return () => {
      if (before === null) report(path, IN_CREATE);
      else if ((how & O_TRUNC) !== 0) report(path, IN_MODIFY);
      report(path, IN_OPEN | (before?.isDirectory() ? IN_ISDIR : 0));
    };
  };

const byPath =
  (place: number, what: number): Change =>
  (thread, report) => {
    const path = named(thread, place);
    const kind = about(thread, path)?.isDirectory() ? IN_ISDIR : 0;
    return () => report(path, what | kind);
  };

/** A change through an open file; `unwritten`: what happens instead where it was opened only to be read; `place`: the argument with its descriptor. */
const byDescriptor =
  (what: number, unwritten = what, place = 0): Change =>
  (thread, report) => {
    const { process, tracee } = thread;
    const fd = thread.int(place);
    if (process.table.get(fd) !== undefined) return () => {};
    const link = `/proc/${tracee.tid}/fd/${fd}`;
    const { machine } = process;
    const [path, isDeleted] = withoutMark(machine.files.seen(readlinkSync(link)));
    const { flags } = openState(thread, fd);
    if ((flags & O_PATH) !== 0) return () => {};
    const file = statSync(link);
    const kind = file.isDirectory() ? IN_ISDIR : 0;
    return () => {
      report(path, ((flags & O_ACCMODE) !== 0 ? what : unwritten) | kind);
      // The last that had a file open without a name.
      if (isDeleted && what === IN_CLOSE_WRITE && !isOpenSomewhere(machine, file, thread))
        for (const watcher of machine.watchers) watcher.report(path, IN_DELETE_SELF);
    };
  };

/** The path of an open file, and whether that has lost this name. */
function withoutMark(path: string): readonly [string, boolean] {
  const [, name] = /^(.*) \(deleted\)$/s.exec(path) ?? [];
  return [name ?? path, name !== undefined];
}

/** Whether a process has a file open; `closing`: a thread that is about to close its descriptor. */
function isOpenSomewhere(
  { processes }: Kernel,
  { dev, ino }: Pick<Stats, 'dev' | 'ino'>,
  closing: Thread | null = null,
): boolean {
  return outside(() =>
    [...processes.values()].some((process) => {
      // Its first thread may have ended, and then shows nothing any more.
      const [thread] = process.threads;
      const open = `/proc/${thread?.tracee.tid ?? process.realId}/fd`;
      return readdirSync(open).some((fd) => {
        if (closing?.process === process && Number(fd) === closing.int(0)) return false;
        const there = lookBehind(`${open}/${fd}`);
        return there?.ino === ino && there.dev === dev;
      });
    }),
  );
}

/** Bytes go from one open file to another. The arguments with both descriptors. */
const transfer =
  (from: number, to: number): Change =>
  (thread, report) => {
    const changes = [byDescriptor(IN_ACCESS, IN_ACCESS, from), byDescriptor(IN_MODIFY, IN_MODIFY, to)];
    const happened = changes.map((change) => change(thread, report));
    return () => {
      for (const act of happened) act();
    };
  };

/** The times of a file are set, by its path or its descriptor: that it was read, written or both. */
const setTimes =
  (path: number, place: number): Change =>
  (thread, report) => {
    const times = thread.argument(place) === 0 ? null : thread.copy(thread.argument(place), 32);
    const isSet = [8, 24].map((at) => times?.readBigInt64LE(at) !== UTIME_OMIT);
    const what = isSet[0] && isSet[1] ? IN_ATTRIB : isSet[0] ? IN_ACCESS : IN_MODIFY;
    return thread.argument(path) === 0
      ? byDescriptor(what)(thread, report)
      : byPath(path, what)(thread, report);
  };

/** All that the process has open is closed. */
const closeAll: Change = ({ process, tracee }, report) => {
  const folder = `/proc/${tracee.tid}/fd`;
  const open = readdirSync(folder)
    .filter((fd) => process.table.get(Number(fd)) === undefined)
    .map((fd) => ({
      path: process.machine.files.seen(readlinkSync(`${folder}/${fd}`)),
      isWritten: (openState({ tracee }, Number(fd)).flags & O_ACCMODE) !== 0,
    }));
  return () => {
    for (const { path, isWritten } of open) report(path, isWritten ? IN_CLOSE_WRITE : IN_CLOSE_NOWRITE);
  };
};

const CHANGES: Readonly<Partial<Record<CallName, Change>>> = {
  ...{ open: open(0, 1), openat: open(1, 2), creat: open(0, null) },
  ...{ mkdir: create(0, true), mkdirat: create(1, true), mknod: create(0), mknodat: create(1) },
  ...{ link: create(1), linkat: create(3), symlink: create(1), symlinkat: create(2) },
  ...{ unlink: remove(0), unlinkat: remove(1), rmdir: remove(0) },
  ...{ rename: rename(0, 1), renameat: rename(1, 3), renameat2: rename(1, 3) },
  ...{ read: byDescriptor(IN_ACCESS), readv: byDescriptor(IN_ACCESS), getdents64: byDescriptor(IN_ACCESS) },
  ...{ write: byDescriptor(IN_MODIFY), writev: byDescriptor(IN_MODIFY), pwrite64: byDescriptor(IN_MODIFY) },
  ...{
    pwritev: byDescriptor(IN_MODIFY),
    ftruncate: byDescriptor(IN_MODIFY),
    close: byDescriptor(IN_CLOSE_WRITE, IN_CLOSE_NOWRITE),
  },
  ...{
    fallocate: byDescriptor(IN_MODIFY),
    pwritev2: byDescriptor(IN_MODIFY),
    preadv2: byDescriptor(IN_ACCESS),
  },
  ...{ sendfile: transfer(1, 0), splice: transfer(0, 2), copy_file_range: transfer(0, 2) },
  ...{ utimes: setTimes(0, 1), futimesat: setTimes(1, 2), utimensat: setTimes(1, 2) },
  fchmod: byDescriptor(IN_ATTRIB),
  exit_group: closeAll,
  ...{ truncate: byPath(0, IN_MODIFY), chmod: byPath(0, IN_ATTRIB), fchmodat: byPath(1, IN_ATTRIB) },
};

const BY_NUMBER = new Map(
  Object.entries(CHANGES).map(([name, change]) => [CALL[name as CallName] as number, change]),
);

/** Reports to watchers what has happened to the file at a path. */
export function reportChange(
  watchers: Iterable<FileWatcher>,
  path: string,
  what: number,
  cookie?: number,
): void {
  const concernsName = (what & (IN_CREATE | IN_DELETE | IN_MOVED_FROM | IN_MOVED_TO)) !== 0;
  for (const watcher of watchers) {
    watcher.report(dirname(path), what, basename(path), cookie);
    if (!concernsName) watcher.report(path, what);
  }
}

/** Makes a call and reports its changes to programs that watch files. */
export function withWatchers(thread: Thread, make: Handler): Outcome {
  const { watchers } = thread.process.machine;
  const change = watchers.size === 0 ? undefined : BY_NUMBER.get(thread.call);
  if (change === undefined) return make(thread);
  const report: Report = (path, what, cookie) => reportChange(watchers, path, what, cookie);
  let happened: () => void = () => {};
  try {
    happened = outside(() => change(thread, report));
  } catch {
    // The descriptor is none, or the path leads nowhere: the call will say so.
  }
  const made = make(thread);
  const isMove = MOVING_BYTES.has(thread.call);
  const outcome = made === PASS_THROUGH && isMove ? thread.native() : made;
  const isDone = typeof outcome === 'number' ? outcome > 0 || (outcome === 0 && !isMove) : outcome !== WAITS;
  if (isDone) happened();
  return outcome;
}

/** Calls that do nothing to a file where they read or write no byte. */
const MOVING_BYTES = numbersOf(
  ...(['read', 'readv', 'preadv2', 'write', 'writev', 'pwrite64', 'pwritev', 'pwritev2'] as const),
  ...(['getdents64', 'sendfile', 'splice', 'copy_file_range'] as const),
);

function about(thread: Thread, path: string) {
  return lookAt(thread.process.machine.files.real(path));
}
