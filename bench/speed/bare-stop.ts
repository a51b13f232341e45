import { spawn } from 'node:child_process';
import { pinToCore } from '../../src/worlds/traced/trace/core.ts';
import { ignoreStops } from '../../src/worlds/traced/trace/libc.ts';
import { Tracee } from '../../src/worlds/traced/trace/tracee.ts';

const STOPS = 100_000;

/** The seconds that tracer and tracee together spend on a ptrace stop at which nothing is read or changed. */
export function bareStop(): number {
  const unpinCpu = pinToCore();
  const child = spawn('dd', ['if=/dev/zero', 'of=/dev/null', 'bs=1'], { stdio: 'ignore' });
  child.unref();
  ignoreStops();
  const tracee = new Tracee(child.pid!);
  try {
    tracee.seize();
    const began = performance.now();
    for (let i = 0; i < STOPS; i++) tracee.resume('syscall');
    return (performance.now() - began) / 1e3 / STOPS;
  } finally {
    child.kill('SIGKILL');
    tracee.waitForEnd();
    unpinCpu();
  }
}
