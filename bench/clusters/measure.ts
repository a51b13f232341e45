import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { readSpecFile } from '../../src/core/spec/file/read-spec.ts';
import type { PartTotals } from '../../src/report/coverage/summary.ts';
import { memoryOfDescendants } from '../as-user.ts';
import type { Failure, Search } from '../known-bugs/outcome.ts';
import { commandIn, linesIn, search } from '../known-bugs/search.ts';
import { type Judgement, judge, withoutLibraryBug } from './judge.ts';
import { CACHE, prepare, upgradeArguments } from './prepare.ts';
import type { Row } from './sets.ts';

/** Real time after which a single test is abandoned, ms. */
const TEST_TIMEOUT = 300_000;
/** Time between samples of the memory, ms. */
const MEMORY_POLL = 1_000;

export interface Measurement {
  readonly store?: string;
  /** CPU time, s. */
  readonly seconds: number;
  /** Excludes the trials of reductions. */
  readonly runs: number;
  /** The runs without a verdict. */
  readonly undecided: number;
  /** Peak memory in MB. It is not measured for a mutant. */
  readonly mb?: number;
  /** The CPU time of the runs that repeated a crash, s. */
  readonly repeatSeconds?: number;
  readonly find?: (Judgement & { readonly spec: string }) | undefined;
  /** For the set `real`: all failing runs, including the trials of reductions that the campaign has stored. */
  readonly failures?: readonly Failure[];
  /** For the sets `coverage` and `real`: the code that the campaign has run. */
  readonly coverage?: readonly PartTotals[] | undefined;
  /** The failures that are not finds. */
  readonly others: readonly Judgement[];
}

/** Runs a row's campaign. It counts all descendants of this process, so a process measures only one row. */
export async function measure(
  { name, subject, mutant, budget }: Row,
  checkout: string,
  seed: number,
): Promise<Measurement & { readonly store: string }> {
  const control = prepare(checkout, subject);
  // Specs then name the module by a relative path, which also works in the control's directory.
  process.chdir(prepare(checkout, subject, mutant?.edits));
  const store = newStore(name);
  const judged: Judgement[] = [];
  const firstFind = (): Judgement | undefined =>
    mutant && judged.find(({ rejected }) => rejected === undefined);
  const isEnough = ({ failures }: Search): boolean => {
    for (const failure of failures.slice(judged.length)) {
      if (firstFind() !== undefined) break;
      const runControl = (): unknown => rerun(checkout, control, store, failure.run);
      judged.push(
        mutant
          ? judge(withoutLibraryBug(failure, mutant), mutant.symptom, budget, runControl)
          : judge(failure, /^/, Infinity, () => true),
      );
    }
    return firstFind() !== undefined;
  };
  let mb = 0;
  const sampler = mutant
    ? undefined
    : setInterval(() => (mb = Math.max(mb, memoryOfDescendants())), MEMORY_POLL);
  const args = [`./${subject.module}`, ...upgradeArguments(checkout, subject), '--seed', String(seed)];
  const result = await search({ checkout, args, store, budget, isEnough }).finally(() =>
    clearInterval(sampler),
  );
  isEnough(result);
  const find = firstFind();
  const lines = linesIn(store);
  const end = find === undefined ? result.runs : lines.findIndex(({ run }) => run === find.run) + 1;
  const runs = lines.slice(0, end).filter(({ origin }) => !origin);
  return {
    store,
    seconds: (find ?? result).seconds,
    runs: runs.length,
    undecided: runs.filter(({ valid }) => typeof valid !== 'boolean').length,
    mb: Math.round(mb),
    find: find && { ...find, spec: describeSpec(specFile(store, find.run)) },
    others: judged.filter((judgement) => judgement !== find),
  };
}

export function newStore(name: string): string {
  mkdirSync(join(CACHE, 'stores'), { recursive: true });
  return mkdtempSync(join(CACHE, 'stores', `${name}-`));
}

function specFile(store: string, run: string): string {
  return join(store, 'runs', run, 'spec.yaml');
}

/** Runs the spec of a stored run on the server in another directory, and returns its validity. */
export function rerun(checkout: string, cwd: string, store: string, run: string): unknown {
  return runTest(checkout, cwd, ['--spec', specFile(store, run)], join(store, 'control'));
}

/** Runs `momus test` once, and returns the validity, or undefined after a timeout. Throws if the command is rejected. */
export function runTest(checkout: string, cwd: string, args: readonly string[], store: string): unknown {
  const { stdout, stderr, error } = spawnSync(
    process.execPath,
    [commandIn(checkout), 'test', ...args, '--store', store, '--threads', '1', '--no-report', '--json'],
    { cwd, encoding: 'utf8', maxBuffer: 2 ** 28, timeout: TEST_TIMEOUT },
  );
  const lines = stdout
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line) as object)
    .filter((line) => 'valid' in line);
  if (lines.length === 0 && error === undefined)
    throw new Error(`momus test in ${cwd} failed: ${stderr}${stdout}`);
  return lines[0]?.valid;
}

function describeSpec(file: string): string {
  const { seed, workload, nodes, nemeses } = readSpecFile(file).data;
  return `seed ${seed}, ${workload}, ${nodes} nodes, ${JSON.stringify(nemeses ?? []).replaceAll('"', '')}`;
}
