import { readlinkSync, statSync } from 'node:fs';
import { outside } from '../../../core/determinism/thread-state.ts';
import { ChannelEnd } from '../descriptors/byte-channel.ts';
import { type Description, eventsFor, READABLE } from '../descriptors/description.ts';
import { isSocket } from '../descriptors/socket.ts';
import {
  ATTRIBUTES,
  CREATED,
  DELETED,
  type FileWatcher,
  MODIFIED,
  MOVED_FROM,
  MOVED_TO,
  READ,
  Watcher,
} from '../descriptors/watcher.ts';
import { ERRNO } from '../kernel/errno.ts';
import type { Kernel, Process, Thread } from '../kernel/kernel.ts';
import { LAST_SIGNAL, SIGIO, signalFrom } from '../kernel/signals.ts';

// Kinds of owners (F_SETOWN_EX in fcntl(2)).
const [THREAD, PROCESS, GROUP] = [0, 1, 2];

/** The signals by which a descriptor reports input, or changes in a folder: who gets them, and which one. */
class IoSignals {
  owner = { kind: PROCESS, id: 0 };
  signal = 0;
  /** The descriptor by which it was asked for, which the signals name. */
  fd: number;
  private readonly machine: Kernel;
  private description: Description | null = null;
  private folder: FileWatcher | null = null;

  constructor(machine: Kernel, fd: number) {
    this.machine = machine;
    this.fd = fd;
  }

  /** Reports input from now on; null: no more (O_ASYNC in open(2)). */
  watch(description: Description | null): void {
    this.description?.unwatch(this.onChange);
    this.description = description;
    description?.watch(this.onChange);
  }

  /** Reports changes in a folder from now on; null: no more (F_NOTIFY in fcntl(2)). */
  watchFolder(folder: FileWatcher | null): void {
    const { watchers } = this.machine;
    if (this.folder !== null) watchers.delete(this.folder);
    this.folder = folder;
    if (folder !== null) watchers.add(folder);
  }

  send(): void {
    const INPUT = 1; // POLL_IN
    const signal = signalFrom(null, this.signal || SIGIO, INPUT);
    signal.info.writeBigInt64LE(BigInt(eventsFor(READABLE, -1)), 16);
    signal.info.writeInt32LE(this.fd, 24);
    const { kind, id } = this.owner;
    for (const process of [...this.machine.processes.values()]) {
      const thread = kind === THREAD ? [...process.threads].find((one) => one.id === id) : undefined;
      const isOwner = kind === GROUP ? process.group === id : kind === PROCESS && process.id === id;
      if (thread !== undefined || isOwner) process.signals.receive(signal, thread);
    }
  }

  private readonly onChange = (): void => {
    if (((this.description?.ready ?? 0) & READABLE) !== 0) this.send();
  };
}

/** By what is open, which all its descriptors share; those of folders by process and descriptor. */
const SIGNALS = new WeakMap<Description, IoSignals>();
const OF_FOLDERS = new WeakMap<Process, Map<number, IoSignals>>();

function signalsOf({ process }: Thread, fd: number): IoSignals {
  const description = process.table.get(fd);
  if (description !== undefined) {
    const signals = SIGNALS.get(description) ?? new IoSignals(process.machine, fd);
    SIGNALS.set(description, signals);
    return signals;
  }
  const all = OF_FOLDERS.get(process) ?? new Map<number, IoSignals>();
  OF_FOLDERS.set(process, all);
  const signals = all.get(fd) ?? new IoSignals(process.machine, fd);
  all.set(fd, signals);
  return signals;
}

/** A descriptor is closed: if it was that of a folder, its signals end. */
export function stopIoSignals(process: Process, fd: number): void {
  const signals = OF_FOLDERS.get(process);
  signals?.get(fd)?.watchFolder(null);
  signals?.delete(fd);
}

/** The program has set the flags of a descriptor (F_SETFL in fcntl(2)). */
export function setAsync(thread: Thread, fd: number, flags: number): void {
  const ASYNC = 0o20000;
  const description = thread.process.table.get(fd);
  // Counters, timers and the like send no signals.
  if (
    !(description instanceof ChannelEnd || description instanceof Watcher) &&
    !(description && isSocket(description))
  )
    return;
  const isOn = (flags & ASYNC) !== 0;
  if (!isOn && !SIGNALS.has(description)) return;
  const signals = signalsOf(thread, fd);
  signals.fd = fd;
  signals.watch(isOn ? description : null);
}

/** Commands of fcntl(2) about such signals; null: it is another one. */
export function ioSignalCommand(thread: Thread): number | null {
  const [fd, command, argument] = [thread.int(0), thread.int(1), thread.int(2)];
  const [SET_OWNER, GET_OWNER, SET_SIGNAL, GET_SIGNAL, SET_ANY_OWNER, GET_ANY_OWNER] = [8, 9, 10, 11, 15, 16];
  const NOTIFY = 1026;
  const isKnown = command === NOTIFY || (command >= SET_OWNER && command <= GET_SIGNAL);
  if (!isKnown && command !== SET_ANY_OWNER && command !== GET_ANY_OWNER) return null;
  // The real kernel knows whether there is such a descriptor.
  const GET_FLAGS = 3;
  const flags = thread.native({ 1: GET_FLAGS });
  if (flags < 0) return flags;
  const signals = signalsOf(thread, fd);
  const { kind, id } = signals.owner;
  switch (command) {
    case SET_OWNER:
      signals.owner = argument < 0 ? { kind: GROUP, id: -argument } : { kind: PROCESS, id: argument };
      return 0;
    case GET_OWNER:
      return kind === GROUP ? -id : id;
    case SET_SIGNAL:
      if (argument < 0 || argument > LAST_SIGNAL) return ERRNO.EINVAL;
      signals.signal = argument;
      return 0;
    case GET_SIGNAL:
      return signals.signal;
    case SET_ANY_OWNER: {
      const owner = thread.copy(thread.argument(2), 8);
      if (owner.readInt32LE(0) < THREAD || owner.readInt32LE(0) > GROUP) return ERRNO.EINVAL;
      signals.owner = { kind: owner.readInt32LE(0), id: owner.readInt32LE(4) };
      return 0;
    }
    case GET_ANY_OWNER:
      thread.putInt(thread.argument(2), kind);
      thread.putInt(thread.argument(2) + 4, id);
      return 0;
    default:
      return watchFolder(thread, signals, argument);
  }
}

/** Changes in a folder that fcntl(2) reports, by their bits there. */
const CHANGES = [READ, MODIFIED, CREATED | MOVED_TO, DELETED | MOVED_FROM, 0, ATTRIBUTES];
const RENAMED = 1 << 4;

function watchFolder(thread: Thread, signals: IoSignals, wanted: number): number {
  const AGAIN_AND_AGAIN = 1 << 31;
  const { process, tracee } = thread;
  const link = `/proc/${tracee.tid}/fd/${thread.int(0)}`;
  const path = outside(() => (statSync(link).isDirectory() ? readlinkSync(link) : null));
  if (path === null) return ERRNO.ENOTDIR;
  const folder = process.machine.files.seen(path);
  const mask = CHANGES.reduce((all, change, bit) => ((wanted & (1 << bit)) === 0 ? all : all | change), 0);
  let left = 0;
  const watcher: FileWatcher = {
    report(where, what, _, cookie = 0) {
      if (process.hasEnded) signals.watchFolder(null);
      if (where !== folder || process.hasEnded) return;
      const isRename = (wanted & RENAMED) !== 0 && (what & MOVED_TO) !== 0 && cookie === left;
      if ((what & MOVED_FROM) !== 0) left = cookie;
      if ((what & mask) === 0 && !isRename) return;
      signals.send();
      if ((wanted & AGAIN_AND_AGAIN) === 0) signals.watchFolder(null);
    },
    follow() {},
  };
  signals.watchFolder(wanted === 0 ? null : watcher);
  if (signals.owner.id === 0) signals.owner = { kind: PROCESS, id: process.id };
  return 0;
}
