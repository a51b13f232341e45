import { readlinkSync, statSync } from 'node:fs';
import { outside } from '../../../core/determinism/thread-state.ts';
import { ChannelEnd } from '../descriptors/byte-channel.ts';
import { type Description, eventsFor, POLLIN } from '../descriptors/description.ts';
import { isSocket } from '../descriptors/socket.ts';
import {
  type FileWatcher,
  IN_ACCESS,
  IN_ATTRIB,
  IN_CREATE,
  IN_DELETE,
  IN_MODIFY,
  IN_MOVED_FROM,
  IN_MOVED_TO,
  Watcher,
} from '../descriptors/watcher.ts';
import { ERRNO } from '../kernel/errno.ts';
import type { Kernel, Process, Thread } from '../kernel/kernel.ts';
import { SIGIO, SIGRTMAX, signalFrom } from '../kernel/signals.ts';

// Kinds of owners (F_SETOWN_EX in fcntl(2)).
const [F_OWNER_TID, F_OWNER_PID, F_OWNER_PGRP] = [0, 1, 2];

/** The state of signal-driven I/O (O_ASYNC) and directory notification (F_NOTIFY) for a descriptor: which signal goes to which owner. */
class IoSignals {
  owner = { kind: F_OWNER_PID, id: 0 };
  signal = 0;
  /** The descriptor to report in `si_fd`. */
  fd: number;
  private readonly machine: Kernel;
  private description: Description | null = null;
  private directoryWatcher: FileWatcher | null = null;

  constructor(machine: Kernel, fd: number) {
    this.machine = machine;
    this.fd = fd;
  }

  /** Starts signalling input on a description, or stops if it is null (O_ASYNC in open(2)). */
  watch(description: Description | null): void {
    this.description?.unwatch(this.onChange);
    this.description = description;
    description?.watch(this.onChange);
  }

  /** Starts signalling changes in a directory, or stops if it is null (F_NOTIFY in fcntl(2)). */
  watchDirectory(directory: FileWatcher | null): void {
    const { watchers } = this.machine;
    if (this.directoryWatcher !== null) watchers.delete(this.directoryWatcher);
    this.directoryWatcher = directory;
    if (directory !== null) watchers.add(directory);
  }

  send(): void {
    const POLL_IN = 1;
    const signal = signalFrom(null, this.signal || SIGIO, POLL_IN);
    signal.info.writeBigInt64LE(BigInt(eventsFor(POLLIN, -1)), 16);
    signal.info.writeInt32LE(this.fd, 24);
    const { kind, id } = this.owner;
    for (const process of [...this.machine.processes.values()]) {
      const thread =
        kind === F_OWNER_TID ? [...process.threads].find((candidate) => candidate.id === id) : undefined;
      const isOwner =
        kind === F_OWNER_PGRP ? process.group === id : kind === F_OWNER_PID && process.id === id;
      if (thread !== undefined || isOwner) process.signals.receive(signal, thread);
    }
  }

  private readonly onChange = (): void => {
    if (((this.description?.ready ?? 0) & POLLIN) !== 0) this.send();
  };
}

/**
 * The state is per description, so duplicated descriptors share it. A directory has no emulated description, so its state is per
 * process and descriptor.
 */
const SIGNALS = new WeakMap<Description, IoSignals>();
const DIRECTORY_SIGNALS = new WeakMap<Process, Map<number, IoSignals>>();

function signalsOf({ process }: Thread, fd: number): IoSignals {
  const description = process.table.get(fd);
  if (description !== undefined) {
    const signals = SIGNALS.get(description) ?? new IoSignals(process.machine, fd);
    SIGNALS.set(description, signals);
    return signals;
  }
  const all = DIRECTORY_SIGNALS.get(process) ?? new Map<number, IoSignals>();
  DIRECTORY_SIGNALS.set(process, all);
  const signals = all.get(fd) ?? new IoSignals(process.machine, fd);
  all.set(fd, signals);
  return signals;
}

/** Ends directory notification when a descriptor is closed. */
export function stopIoSignals(process: Process, fd: number): void {
  const signals = DIRECTORY_SIGNALS.get(process);
  signals?.get(fd)?.watchDirectory(null);
  signals?.delete(fd);
}

export const O_ASYNC = 0o20000;

/** Turns signal-driven I/O on or off for a descriptor (`F_SETFL` in fcntl(2), or `FIOASYNC`). */
export function setAsync(thread: Thread, fd: number, isOn: boolean): void {
  const description = thread.process.table.get(fd);
  // Other descriptions, such as eventfd and timerfd, send no signals.
  if (
    !(description instanceof ChannelEnd || description instanceof Watcher) &&
    !(description && isSocket(description))
  )
    return;
  if (!isOn && !SIGNALS.has(description)) return;
  const signals = signalsOf(thread, fd);
  signals.fd = fd;
  signals.watch(isOn ? description : null);
}

/** Handles the fcntl(2) commands for signal-driven I/O and directory notification. Returns null for any other command. */
export function ioSignalCommand(thread: Thread): number | null {
  const [fd, command, argument] = [thread.int(0), thread.int(1), thread.int(2)];
  const [F_SETOWN, F_GETOWN, F_SETSIG, F_GETSIG, F_SETOWN_EX, F_GETOWN_EX] = [8, 9, 10, 11, 15, 16];
  const F_NOTIFY = 1026;
  const isHandled = command === F_NOTIFY || (command >= F_SETOWN && command <= F_GETSIG);
  if (!isHandled && command !== F_SETOWN_EX && command !== F_GETOWN_EX) return null;
  // Let the real kernel validate the descriptor.
  const F_GETFL = 3;
  const flags = thread.native({ 1: F_GETFL });
  if (flags < 0) return flags;
  const signals = signalsOf(thread, fd);
  const { kind, id } = signals.owner;
  switch (command) {
    case F_SETOWN:
      signals.owner =
        argument < 0 ? { kind: F_OWNER_PGRP, id: -argument } : { kind: F_OWNER_PID, id: argument };
      return 0;
    case F_GETOWN:
      return kind === F_OWNER_PGRP ? -id : id;
    case F_SETSIG:
      if (argument < 0 || argument > SIGRTMAX) return ERRNO.EINVAL;
      signals.signal = argument;
      return 0;
    case F_GETSIG:
      return signals.signal;
    case F_SETOWN_EX: {
      const owner = thread.copy(thread.argument(2), 8);
      if (owner.readInt32LE(0) < F_OWNER_TID || owner.readInt32LE(0) > F_OWNER_PGRP) return ERRNO.EINVAL;
      signals.owner = { kind: owner.readInt32LE(0), id: owner.readInt32LE(4) };
      return 0;
    }
    case F_GETOWN_EX:
      thread.putInt(thread.argument(2), kind);
      thread.putInt(thread.argument(2) + 4, id);
      return 0;
    default:
      return watchDirectory(thread, signals, argument);
  }
}

/** The inotify events for each `DN_*` flag of F_NOTIFY, indexed by bit position. */
const EVENTS_BY_DN_BIT = [
  IN_ACCESS,
  IN_MODIFY,
  IN_CREATE | IN_MOVED_TO,
  IN_DELETE | IN_MOVED_FROM,
  0,
  IN_ATTRIB,
];
const DN_RENAME = 1 << 4;

function watchDirectory(thread: Thread, signals: IoSignals, notifyFlags: number): number {
  const DN_MULTISHOT = 1 << 31;
  const { process, tracee } = thread;
  const link = `/proc/${tracee.tid}/fd/${thread.int(0)}`;
  const path = outside(() => (statSync(link).isDirectory() ? readlinkSync(link) : null));
  if (path === null) return ERRNO.ENOTDIR;
  const directory = process.machine.files.seen(path);
  const mask = EVENTS_BY_DN_BIT.reduce(
    (all, change, bit) => ((notifyFlags & (1 << bit)) === 0 ? all : all | change),
    0,
  );
  let movedFromCookie = 0;
  const watcher: FileWatcher = {
    report(changedPath, event, _, cookie = 0) {
      if (process.hasEnded) signals.watchDirectory(null);
      if (changedPath !== directory || process.hasEnded) return;
      const isRename =
        (notifyFlags & DN_RENAME) !== 0 && (event & IN_MOVED_TO) !== 0 && cookie === movedFromCookie;
      if ((event & IN_MOVED_FROM) !== 0) movedFromCookie = cookie;
      if ((event & mask) === 0 && !isRename) return;
      signals.send();
      if ((notifyFlags & DN_MULTISHOT) === 0) signals.watchDirectory(null);
    },
    follow() {},
  };
  signals.watchDirectory(notifyFlags === 0 ? null : watcher);
  if (signals.owner.id === 0) signals.owner = { kind: F_OWNER_PID, id: process.id };
  return 0;
}
