import { readlinkSync, statSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import type { MapCode } from '../../trace/fast-path-code.ts';
import type { Answers } from '../handler.ts';

/** Calls that map code, which Momus then changes. Other memory is mapped without a stop (`filter.ts`). */
export const MAPPING_CALLS: Answers = {
  mmap(thread) {
    const address = thread.native();
    const fd = thread.int(4);
    if (address < 0 || fd < 0) return address;
    const path = `/proc/${thread.tracee.tid}/fd/${fd}`;
    const code = { address, length: thread.argument(1), offset: thread.argument(5) };
    const EXECUTABLE = 5;
    const map: MapCode = (at, length, flags) =>
      thread.native({ 0: at, 1: length, 2: EXECUTABLE, 3: flags, 4: -1, 5: 0 });
    outside(() => {
      // Compilers that work while a program runs, as Erlang's, write to a file without a name what they then run.
      if (statSync(path).nlink > 0) thread.process.onCode({ path: readlinkSync(path), ...code }, map);
    });
    return address;
  },
};
