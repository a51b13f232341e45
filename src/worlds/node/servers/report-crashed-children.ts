import { messageLine, portableError } from '../../../core/world/program-lines.ts';
import type { Process } from '../process/process.ts';
import type { ProcessObserver } from '../process/process-end.ts';

/** Reports uncaught errors in the child processes and threads of servers, as `momus/test` does in a real process. */
export function reportCrashedChildren(onLine: (line: string) => void): ProcessObserver<Process> {
  let reports = 0;
  return {
    onUncaught({ program: { thread, parent } }, error, isFatal) {
      if (isFatal && thread === undefined && parent === undefined) return;
      const source = !isFatal ? 'handler' : thread === undefined ? 'process' : 'thread';
      onLine(messageLine({ raised: `child/${++reports}`, error: portableError(error), source }));
    },
  };
}
