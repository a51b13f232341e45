import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { adoptOrphans } from '../../src/worlds/traced/trace/subreaper.ts';
import { MEMORY_POLL_INTERVAL, memoryOfDescendants, ofChildren, reapOrphans, statOf } from '../as-user.ts';

/** How often the Node.js processes are sampled (ms). Each loses at most this much of its time to the system under test. */
const INTERVAL = 20;

const TICKS_PER_SECOND = 100;

/** The CPU time of one command, in seconds. */
export interface TreeCpu {
  readonly code: number | null;
  readonly output: string;
  /** The whole process tree, including processes that outlive the command. */
  readonly total: number;
  /** The part that Node.js processes used. The rest belongs to traced programs. */
  readonly momus: number;
  /** The CPU time of the main thread that switched context most often, for each switch. A ptrace stop is one switch. */
  readonly perStop: number;
  /** The peak memory of the whole tree, in MB, sampled every `MEMORY_POLL_INTERVAL` ms. */
  readonly megabytes: number;
}

interface Sample {
  readonly seconds: number;
  readonly mainSeconds: number;
  readonly switches: number;
}

/** Runs Node.js with these arguments, and measures it from outside, so that any release of Momus can be measured. */
export async function measureTree(args: readonly string[], cwd: string): Promise<TreeCpu> {
  adoptOrphans();
  const before = ofChildren();
  // Node parses this file at each start, which would hide the start-up time of Momus.
  const env = { ...process.env, NODE_EXTRA_CA_CERTS: undefined };
  const child = spawn(process.execPath, args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
  const samples = new Map<string, Sample>();
  const timer = setInterval(() => sample(String(child.pid), samples), INTERVAL);
  let megabytes = 0;
  const memoryTimer = setInterval(() => {
    megabytes = Math.max(megabytes, memoryOfDescendants());
  }, MEMORY_POLL_INTERVAL);
  const [out, err, [code]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'exit') as Promise<[number | null]>,
  ]);
  clearInterval(timer);
  clearInterval(memoryTimer);
  reapOrphans();
  const all = [...samples.values()];
  const tracer = all.reduce<Sample | undefined>((a, b) => (a && a.switches > b.switches ? a : b), undefined);
  return {
    code,
    output: out + err,
    total: ofChildren() - before,
    momus: all.reduce((sum, { seconds }) => sum + seconds, 0),
    perStop: tracer === undefined ? 0 : tracer.mainSeconds / tracer.switches,
    megabytes,
  };
}

function seconds(ticks: readonly string[]): number {
  return ticks.reduce((sum, some) => sum + Number(some), 0) / TICKS_PER_SECOND;
}

/** Samples a process and its descendants, as far as they run Node.js. */
function sample(pid: string, samples: Map<string, Sample>): void {
  try {
    if (readlinkSync(`/proc/${pid}/exe`) !== process.execPath) return;
    const status = readFileSync(`/proc/${pid}/status`, 'latin1');
    samples.set(pid, {
      seconds: seconds(statOf(pid).slice(11, 13)),
      mainSeconds: seconds(statOf(`${pid}/task/${pid}`).slice(11, 13)),
      switches: [...status.matchAll(/ctxt_switches:\s*(\d+)/g)].reduce((sum, [, n]) => sum + Number(n), 0),
    });
    for (const thread of readdirSync(`/proc/${pid}/task`))
      for (const child of readFileSync(`/proc/${pid}/task/${thread}/children`, 'latin1').match(/\d+/g) ?? [])
        sample(child, samples);
  } catch {
    // The process has just ended.
  }
}
