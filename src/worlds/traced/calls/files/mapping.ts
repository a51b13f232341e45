import { readlinkSync, statSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { tryStat } from '../../disk/real-files.ts';
import { O_RDWR } from '../../kernel/files/open-flags.ts';
import { type Kernel, PASS_THROUGH, type Thread } from '../../kernel/kernel.ts';
import { CALL } from '../../trace/calls.ts';
import type { MapCode } from '../../trace/fast-path-code.ts';
import type { Handler, HandlerTable } from '../handler.ts';
import { accessOf } from '../open-descriptor.ts';

const PROT_WRITE = 2;
const PROT_EXEC = 4;
const MAP_SHARED = 1;
const PAGE_SIZE = 4_096;

/** Machines on which a program has mapped a file of the disk read-only, but may still make that mapping writable. */
const MAY_UNPROTECT = new WeakSet<Kernel>();

/** Whether the call stops only so that the disk can notice a mapping that becomes writable. Such a call takes no virtual time. */
export function onlyWatchesProtection(thread: Thread): boolean {
  if (thread.call === CALL.mprotect) return true;
  return thread.call === CALL.mmap && (thread.int(2) & (PROT_WRITE | PROT_EXEC)) === 0;
}

/** Notes a shared mapping that is not writable yet. Tracking it now would make every sync of the file compare its content. */
function noteReadOnlyMapping(thread: Thread): void {
  const { machine, mappings } = thread.process;
  const fd = thread.int(4);
  mappings.clear();
  if (MAY_UNPROTECT.has(machine) || accessOf(thread, fd) !== O_RDWR) return;
  if (machine.disk.holds(outside(() => readlinkSync(`/proc/${thread.tracee.tid}/fd/${fd}`))))
    MAY_UNPROTECT.add(machine);
}

/** Lets the disk track the files that are mapped in the call's range, before the real kernel makes them writable or changes them. */
const trackMappedRange: Handler = (thread) => {
  const { machine, mappings } = thread.process;
  if (!MAY_UNPROTECT.has(machine)) return PASS_THROUGH;
  const [from, to] = [thread.argument(0), thread.argument(0) + thread.argument(1)];
  outside(() => {
    for (const { inode, path } of mappings.overlapping(thread.tracee.tid, from, to)) {
      const stats = machine.disk.holds(path) ? tryStat(path) : null;
      if (stats?.ino === inode) machine.disk.mapped(path, stats);
    }
  });
  return PASS_THROUGH;
};

/** Performs mmap(2) for a writable or executable mapping. The disk tracks a shared, writable file, and code is patched. */
function mapAndPatch(thread: Thread): number {
  const address = thread.native();
  const fd = thread.int(4);
  if (address < 0 || fd < 0) return address;
  const path = `/proc/${thread.tracee.tid}/fd/${fd}`;
  const { machine, mappings } = thread.process;
  const { disk } = machine;
  const isShared = (thread.int(3) & MAP_SHARED) !== 0;
  if ((thread.int(2) & PROT_WRITE) !== 0 && isShared)
    outside(() => {
      const stats = statSync(path);
      const end = address + Math.ceil(thread.argument(1) / PAGE_SIZE) * PAGE_SIZE;
      mappings.add({ start: address, end, offset: thread.argument(5), inode: stats.ino });
      if (stats.isFile() && disk.holds(readlinkSync(path))) disk.mapped(path, stats);
    });
  if ((thread.int(2) & PROT_EXEC) === 0) return address;
  const code = { address, length: thread.argument(1), offset: thread.argument(5), isShared };
  const PROT_READ_EXEC = 5;
  const map: MapCode = (at, length, flags) =>
    thread.native({ 0: at, 1: length, 2: PROT_READ_EXEC, 3: flags, 4: -1, 5: 0 });
  outside(() => {
    // Skip unlinked files, which libffi and JIT compilers use for generated code. The link count does not reveal them, because the
    // undo journal keeps a link.
    const name = readlinkSync(path);
    if (tryStat(name)?.ino === statSync(path).ino) thread.process.onCode({ path: name, ...code }, map);
  });
  return address;
}

/**
 * Handles mappings of code, which Momus patches, and shared mappings of files, which the disk tracks once they are writable. The
 * seccomp filter lets other calls through without a ptrace stop (`filter.ts`).
 */
export const MAPPING_CALLS: HandlerTable = {
  mprotect: trackMappedRange,
  pkey_mprotect: (thread) => ((thread.int(2) & PROT_WRITE) === 0 ? PASS_THROUGH : trackMappedRange(thread)),
  madvise: trackMappedRange,
  mmap(thread) {
    if (onlyWatchesProtection(thread)) {
      noteReadOnlyMapping(thread);
      return PASS_THROUGH;
    }
    const address = mapAndPatch(thread);
    const isSharedCode = (thread.int(2) & PROT_EXEC) !== 0 && (thread.int(3) & MAP_SHARED) !== 0;
    if (address >= 0 && thread.int(4) >= 0 && isSharedCode) noteReadOnlyMapping(thread);
    return address;
  },
};
