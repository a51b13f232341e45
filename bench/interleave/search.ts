import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Verdict } from '../../checkers/checker.ts';
import { adoptOrphans } from '../../src/worlds/traced/trace/subreaper.ts';
import { ofChildren, ROOT, reapOrphans } from '../as-user.ts';

/** A line of `momus test --json`. One line of each search has the evidence of that search. */
export interface RunRecord {
  readonly valid?: boolean | 'unknown';
  readonly verdicts?: readonly Verdict[];
  readonly searched?: Verdict;
}

/** The result of `momus test --interleave`, over all of its seeds. */
export interface Search {
  readonly records: readonly RunRecord[];
  readonly interleavings: number;
  readonly interruptions: number;
  /** The CPU time of the whole process tree. */
  readonly seconds: number;
}

/** Runs `momus test` with these arguments, which include `--interleave`. Throws unless a search has finished. */
export async function search(
  args: readonly string[],
  cwd: string,
  variables: NodeJS.ProcessEnv = {},
  root = ROOT,
): Promise<Search> {
  adoptOrphans();
  const before = ofChildren();
  const flags = ['--seed', '1', '--threads', '1', '--no-report', '--json'];
  const child = spawn(process.execPath, [join(root, 'bin/momus.mjs'), 'test', ...args, ...flags], {
    cwd,
    env: { ...process.env, ...variables },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const [out, err] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
  reapOrphans();
  const records = out
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line) as RunRecord);
  const sum = (name: string) =>
    records.reduce((total, { searched }) => total + (searched?.counts[name] ?? 0), 0);
  const [interleavings, interruptions] = [sum('interleavings'), sum('interruptions')];
  if (interleavings + interruptions === 0)
    throw new Error(`momus test ${args.join(' ')} finished no search:\n${out}${err}`);
  return { records, interleavings, interruptions, seconds: ofChildren() - before };
}
