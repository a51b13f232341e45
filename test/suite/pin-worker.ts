// Setup file that pins a vitest worker, and every process that it starts, to one CPU. The workers already use all CPUs. Without
// pinning, each Momus command would also start and warm up one thread or process per CPU, and V8 would collect garbage in parallel.
import { execFileSync } from 'node:child_process';
import { readFileSync, readlinkSync } from 'node:fs';
import { basename } from 'node:path';

/** The CPUs that this thread may use. Linux lists them as ranges, such as `0-3,8`. */
function allowedCpus(): number[] {
  const list = /^Cpus_allowed_list:\s*(\S+)/m.exec(readFileSync('/proc/thread-self/status', 'utf8'))![1]!;
  return list.split(',').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number);
    return Array.from({ length: last - first + 1 }, (_, i) => first + i);
  });
}

const cpus = allowedCpus();
// A worker runs this file before each test file, and stays pinned after the first.
if (cpus.length > 1) {
  const cpu = cpus[Number(process.env.VITEST_POOL_ID) % cpus.length];
  execFileSync('taskset', ['--cpu-list', '--pid', String(cpu), basename(readlinkSync('/proc/thread-self'))]);
}
