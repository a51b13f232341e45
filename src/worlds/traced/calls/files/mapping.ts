import { readlinkSync, statSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import type { MapCode } from '../../trace/fast-path-code.ts';
import type { HandlerTable } from '../handler.ts';

const PROT_WRITE = 2;
const PROT_EXEC = 4;
const MAP_SHARED = 1;

/**
 * Handles mmap(2) of code, which Momus patches, and of writable shared memory, which the disk tracks. The seccomp filter lets other
 * mappings through without a ptrace stop (`filter.ts`).
 */
export const MAPPING_CALLS: HandlerTable = {
  mmap(thread) {
    const address = thread.native();
    const fd = thread.int(4);
    if (address < 0 || fd < 0) return address;
    const path = `/proc/${thread.tracee.tid}/fd/${fd}`;
    const { disk } = thread.process.machine;
    if (!disk.isForgiving && (thread.int(2) & PROT_WRITE) !== 0 && (thread.int(3) & MAP_SHARED) !== 0)
      outside(() => {
        const stats = statSync(path);
        if (stats.isFile() && disk.holds(readlinkSync(path))) disk.mapped(path, stats);
      });
    if ((thread.int(2) & PROT_EXEC) === 0) return address;
    const code = { address, length: thread.argument(1), offset: thread.argument(5) };
    const PROT_READ_EXEC = 5;
    const map: MapCode = (at, length, flags) =>
      thread.native({ 0: at, 1: length, 2: PROT_READ_EXEC, 3: flags, 4: -1, 5: 0 });
    outside(() => {
      // Skip unlinked files, which JIT compilers such as Erlang's use for generated code.
      if (statSync(path).nlink > 0) thread.process.onCode({ path: readlinkSync(path), ...code }, map);
    });
    return address;
  },
};
