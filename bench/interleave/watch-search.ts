import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import type { Trial } from '../../src/core/world/interleaving.ts';
import { adoptOrphans } from '../../src/worlds/traced/trace/subreaper.ts';
import { memoryOfDescendants, ofChildren, ROOT, reapOrphans, statOf } from '../as-user.ts';

/** How often the process tree is sampled, in ms. */
const INTERVAL = 1_000;

const TICKS_PER_SECOND = 100;

/** A finding that a search has announced. */
export interface Announced {
  readonly title: string;
  /** The verdict of its stored run, as JSON. */
  readonly verdict: string;
  /** The CPU time until then. */
  readonly seconds: number;
}

/** A search as seen from outside, so that any release can be measured. All CPU times are those of the process tree. */
export interface Watched {
  readonly findings: Announced[];
  /** The findings that it has announced before their confirmation. */
  readonly suspects: Omit<Announced, 'verdict'>[];
  /** The finished trials, without serial runs, each with the CPU time until its end. */
  readonly trials: (Trial & { readonly seconds: number })[];
  /** The CPU time until the search announced the end of its plan. */
  plan: number | undefined;
  seconds: number;
  elapsed: number;
  /** The peak memory of the tree. Shared pages count once. */
  megabytes: number;
  output: string;
}

export interface WatchOptions {
  /** The checkout of Momus to measure. */
  readonly root: string;
  readonly cwd: string;
  readonly variables?: NodeJS.ProcessEnv | undefined;
  /** Sampling the memory slows the search down. */
  readonly measuresMemory?: boolean;
  /** Interrupts the search once it returns true. */
  until?(watched: Watched): boolean;
}

/** Runs `momus test` with these arguments, which include `--interleave` and `--threads`. */
export async function watchSearch(args: readonly string[], options: WatchOptions): Promise<Watched> {
  const { root, cwd, variables, until } = options;
  adoptOrphans();
  const store = mkdtempSync(join(tmpdir(), 'momus-interleave-'));
  const [before, began] = [ofChildren(), performance.now()];
  const flags = ['--seed', '1', '--no-report', '--store', store];
  const child = spawn(
    process.execPath,
    [
      '--import',
      join(ROOT, 'bench/interleave/log-trials.mjs'),
      join(root, 'bin/momus.mjs'),
      'test',
      ...args,
      ...flags,
    ],
    {
      ...{ cwd, env: { ...process.env, ...variables, NO_COLOR: '1' } },
      stdio: ['ignore', 'pipe', 'pipe'],
    },
  );
  const watched: Watched = {
    findings: [],
    suspects: [],
    trials: [],
    plan: undefined,
    seconds: 0,
    elapsed: 0,
    megabytes: 0,
    output: '',
  };
  const check = () => {
    watched.seconds = cpuTimeOf(String(child.pid));
    if (!child.killed && until?.(watched)) child.kill('SIGINT');
  };
  const timer = setInterval(() => {
    if (options.measuresMemory) watched.megabytes = Math.max(watched.megabytes, memoryOfDescendants());
    check();
  }, INTERVAL);
  createInterface(child.stderr).on('line', (line) => {
    const seconds = cpuTimeOf(String(child.pid));
    const [, title, run] = /note: found (.*) \(run (\S+)\)$/.exec(line) ?? [];
    if (title !== undefined && !title.startsWith('unconfirmed'))
      watched.findings.push({
        title,
        verdict: readFileSync(join(store, 'runs', run!, 'verdict.json'), 'utf8'),
        seconds,
      });
    const [, suspect] = /note: possible (.*) \(not confirmed yet\)$/.exec(line) ?? [];
    if (suspect !== undefined) watched.suspects.push({ title: suspect, seconds });
    const trial: Trial | undefined = line.startsWith('trial {')
      ? JSON.parse(line.slice('trial '.length))
      : undefined;
    if (trial !== undefined && trial.kind !== 'serial') watched.trials.push({ ...trial, seconds });
    if (line.includes('note: completed the plan')) watched.plan = seconds;
    check();
  });
  [watched.output] = await Promise.all([text(child.stdout), once(child, 'close')]);
  clearInterval(timer);
  reapOrphans();
  rmSync(store, { recursive: true, force: true });
  return { ...watched, seconds: ofChildren() - before, elapsed: (performance.now() - began) / 1_000 };
}

/** The CPU time of a process, of its living descendants, and of those that they have waited for. */
function cpuTimeOf(pid: string): number {
  try {
    const own =
      statOf(pid)
        .slice(11, 15)
        .reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SECOND;
    return readdirSync(`/proc/${pid}/task`)
      .flatMap((thread) => readFileSync(`/proc/${pid}/task/${thread}/children`, 'latin1').match(/\d+/g) ?? [])
      .reduce((sum, child) => sum + cpuTimeOf(child), own);
  } catch {
    // The process has just ended.
    return 0;
  }
}
