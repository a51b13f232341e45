import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { History } from '../../histories/history.ts';
import { JsonlWriter } from '../../histories/json/jsonl-writer.ts';
import type { Op } from '../../histories/op.ts';
import { versionOf, whyTooNew } from '../../histories/stored-version.ts';
import { writeHistory } from '../../histories/write.ts';
import { removeTree } from '../core/runtime/remove.ts';
import { statsAt } from '../core/runtime/stats-at.ts';
import { formatSpec, isSameSpec } from '../core/spec/file/format.ts';
import type { Inevitability } from '../core/spec/inevitability.ts';
import type { Outcome } from '../core/spec/outcome.ts';
import type { FailureRate } from '../core/spec/past-failure.ts';
import type { TestSpec } from '../core/spec/test-spec.ts';
import type { DataTrail } from '../core/world/data-trail.ts';
import { isSimulated } from '../core/world/world.ts';
import { COMMIT, VERSION } from '../version.ts';
import { renamePatiently, writeAtomically } from './atomic-write.ts';
import { eachLine } from './each-line.ts';
import { makeFolders } from './make-folders.ts';
import { textIn } from './plain-file.ts';

export const SPEC_FILE = 'spec.yaml';
export const HISTORY_FILE = 'history.jsonl';
export const VERDICT_FILE = 'verdict.json';
export const RUN_FILE = 'run.json';
/** The answer of `momus why`, where it was asked. */
export const WHY_FILE = 'why.json';
/** The trail of the value that the run lost, where a replay has followed it. */
export const TRAIL_FILE = 'trail.json';
/** The page that shows the run. */
export const REPORT_FILE = 'report.html';

/** `run.json`: written last, so that its presence says that the run is whole. */
export interface RunManifest {
  readonly id: string;
  readonly fingerprint: string;
  readonly momus: string;
  /** The commit of Momus, where its build knew it. */
  readonly commit?: string | undefined;
  readonly node: string;
  readonly platform?: Outcome['platform'];
  /** Programs need no time to print; absent in runs of the first releases, in which they did. */
  readonly looks?: 'free';
  readonly counts: Readonly<Record<string, number>>;
  /** The command that repeats it, where the spec alone can't: its system is an object in a test file. */
  readonly replay?: string | undefined;
  /** As in the outcome. */
  readonly faults?: Outcome['faults'];
  /** As in the outcome. */
  readonly servers?: Outcome['servers'];
  /** As in the outcome. */
  readonly programs?: Outcome['programs'];
  /** As in the outcome. */
  readonly files?: Outcome['files'];
  /** How many of the runs failed that were started together with this one. */
  readonly rate?: FailureRate | undefined;
}

/** Outcome of a run, with the command that repeats it. */
export type KeptOutcome = Outcome & Pick<RunManifest, 'replay'>;

/** A run that is being written to disk. */
export interface RunFolder {
  readonly id: string;
  readonly path: string;
  /** Takes an event of the history as it happens. */
  append(op: Op): void;
  /** Empties the history: the run begins anew. */
  restart(): void;
  /** Ends the history and writes the outcome. Returns the id of the run: that of an identical earlier run, which then replaces this directory. */
  finish(outcome: KeptOutcome): string;
  /** Ends the history of a run without a verdict, and writes why there is none. */
  fail(reason: string): void;
  /** Ends the history; nothing happens if it has ended. */
  close(): void;
}

/** Makes the first of `id`, `id-2`, `id-3` ... that doesn't exist, for a run that begins. */
export function beginRun(runs: string, id: string, spec: TestSpec): RunFolder {
  const { path, id: unique } = makeFolder(runs, id);
  const asked = formatSpec(spec);
  writeAtomically(join(path, SPEC_FILE), asked);
  // Each line at once, so that whatever ends this process loses no event.
  const beginHistory = () => new JsonlWriter(join(path, HISTORY_FILE), { batch: 0 });
  let writer = beginHistory();
  return {
    id: unique,
    path,
    append: (op) => writer.append(op),
    restart() {
      writer.close();
      writer = beginHistory();
    },
    finish(outcome) {
      writer.close();
      const earlier = isSimulated(outcome.spec.world) ? earlierCopy(runs, id, unique, outcome) : undefined;
      if (earlier !== undefined) {
        replaceLogs(path, join(runs, earlier));
        writeOutcome(join(runs, earlier), earlier, outcome);
        removeTree(path);
        return earlier;
      }
      // It may say more than the one with which the run began.
      const performed = formatSpec(outcome.spec);
      if (performed !== asked) writeAtomically(join(path, SPEC_FILE), performed);
      writeOutcome(path, unique, outcome);
      return unique;
    },
    fail(reason) {
      writer.close();
      writeAtomically(join(path, VERDICT_FILE), asJson({ valid: 'unknown', verdicts: [], reason }));
    },
    close: () => writer.close(),
  };
}

/**
 * Writes a run that is over and returns its id: all of it or, whatever goes wrong, nothing, because it is written in the
 * folder `unfinished` and moved from there. A run that is already there, the very same history of the same test, is not
 * written again: only its verdict is, which a newer Momus may judge anew.
 */
export function keepRun(
  runs: string,
  unfinished: string,
  id: string,
  outcome: KeptOutcome,
  history: History | string,
): string {
  for (let n = 1; ; n++) {
    const unique = numbered(id, n);
    const path = join(runs, unique);
    if (!existsSync(path)) {
      if (moveInto(path, unfinished, unique, outcome, history)) return unique;
    } else if (isSameRun(path, outcome)) {
      writeOutcome(path, unique, outcome);
      return unique;
    }
  }
}

/** Writes a run elsewhere and moves it to `path`; false if another process has made that meanwhile. */
function moveInto(
  path: string,
  unfinished: string,
  id: string,
  outcome: KeptOutcome,
  history: History | string,
): boolean {
  // A name of its own for each writer; processes in two containers may have the same pid.
  const draft = join(unfinished, `${id}.${randomUUID()}`);
  makeFolders(draft);
  try {
    writeAtomically(join(draft, SPEC_FILE), formatSpec(outcome.spec));
    const file = join(draft, HISTORY_FILE);
    if (typeof history === 'string') writeFileSync(file, history);
    else writeHistory(file, history);
    writeOutcome(draft, id, outcome);
    renamePatiently(draft, path);
    return true;
  } catch (error) {
    removeTree(draft);
    const { code = '', syscall } = error as NodeJS.ErrnoException;
    // POSIX allows both of the first, and Windows gives the last.
    if (syscall === 'rename' && ['ENOTEMPTY', 'EEXIST', 'EPERM'].includes(code) && existsSync(path))
      return false;
    throw error;
  }
}

/** Age at which an unfinished run was left by a killed process, since writing one takes a moment (ms). */
const LEFT_FOR = 3_600_000;

/** Removes what processes that no longer live have left unfinished: by its age, as those in other containers can't be seen. */
export function sweepUnfinished(unfinished: string): void {
  if (!existsSync(unfinished)) return;
  for (const name of readdirSync(unfinished)) {
    const draft = join(unfinished, name);
    const touched = statSync(draft, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    if (Date.now() - touched > LEFT_FOR) removeTree(draft);
  }
}

/** The id of a stored run with the same spec and history, among those that were numbered before `own`. */
function earlierCopy(runs: string, id: string, own: string, outcome: Outcome): string | undefined {
  for (let n = 1; numbered(id, n) !== own; n++)
    if (isSameRun(join(runs, numbered(id, n)), outcome)) return numbered(id, n);
  return undefined;
}

/** Logs and captures are not part of the fingerprint, so a repeated run may have new ones, for example after a log statement was added. */
function replaceLogs(from: string, to: string): void {
  for (const name of readdirSync(from)) {
    if (name === SPEC_FILE || name === HISTORY_FILE) continue;
    removeTree(join(to, name));
    renamePatiently(join(from, name), join(to, name));
  }
}

/** The id of the newest run that has the same spec as run `id` and was stored after it, as happens after a change to the code under test. */
export function newerRun(runs: string, id: string): string | undefined {
  const storedAt = (name: string) => statsAt(join(runs, name, RUN_FILE))?.mtimeMs ?? 0;
  const specOf = (name: string) => textIn(join(runs, name, SPEC_FILE));
  let newest = id;
  for (let n = 2; existsSync(join(runs, numbered(id, n))); n++) {
    const other = numbered(id, n);
    if (storedAt(other) > storedAt(newest) && specOf(other) === specOf(id)) newest = other;
  }
  return newest === id ? undefined : newest;
}

function isSameRun(path: string, { fingerprint, spec }: Outcome): boolean {
  if (fingerprintIn(path) !== fingerprint) return false;
  const text = textIn(join(path, SPEC_FILE));
  return text !== undefined && isSameSpec(text, formatSpec(spec));
}

function numbered(id: string, n: number): string {
  return n === 1 ? id : `${id}-${n}`;
}

function makeFolder(runs: string, id: string): { path: string; id: string } {
  for (let n = 1; ; n++) {
    const unique = numbered(id, n);
    const path = join(runs, unique);
    try {
      mkdirSync(path);
      return { path, id: unique };
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  }
}

function writeOutcome(path: string, id: string, outcome: KeptOutcome): void {
  const { valid, verdicts, beyond, endedBy, output, ...others } = outcome;
  const { spec, fingerprint, platform, counts, replay, faults, servers, programs, files } = others;
  const versions = { momus: VERSION, commit: COMMIT, node: process.version, platform, programs };
  const looks = spec.looks === undefined && ({ looks: 'free' } as const);
  const record: RunManifest = { id, fingerprint, ...versions, ...looks, counts, replay, faults, servers };
  writeAtomically(join(path, VERDICT_FILE), asJson({ valid, beyond, endedBy, output, verdicts }));
  writeAtomically(join(path, RUN_FILE), asJson({ ...record, files }));
}

/** Adds to a run that is over how many of those started together with it failed. */
export function writeRate(path: string, rate: FailureRate): void {
  const file = join(path, RUN_FILE);
  const record = JSON.parse(textIn(file) ?? '') as RunManifest;
  writeAtomically(file, asJson({ ...record, rate } satisfies RunManifest));
}

/** Adds to a run when its failure became inevitable. */
export function writeInevitability(path: string, found: Inevitability): void {
  writeAtomically(join(path, WHY_FILE), asJson(found));
}

/** Adds to a run what happened to its lost value. */
export function writeTrail(path: string, trail: DataTrail): void {
  writeAtomically(join(path, TRAIL_FILE), asJson(trail));
}

/** The fingerprint of a stored run; undefined where it can't be read, or where a newer release wrote part of the run, which then stays as it is. */
function fingerprintIn(path: string): string | undefined {
  try {
    const [record, verdict] = [RUN_FILE, VERDICT_FILE].map((name) =>
      JSON.parse(textIn(join(path, name)) ?? ''),
    );
    let isKnown = whyTooNew('run', record) === undefined && whyTooNew('run', verdict) === undefined;
    eachLine(join(path, HISTORY_FILE), 0, (first) => {
      isKnown &&= whyTooNew('history', JSON.parse(first)) === undefined;
      return 'enough';
    });
    return isKnown ? record.fingerprint : undefined;
  } catch {
    return undefined;
  }
}

function asJson(data: object): string {
  return `${JSON.stringify({ ...versionOf('run'), ...data }, null, 2)}\n`;
}

/** The logs of a run's servers, by their paths below `logs/`. */
export type Logs = Readonly<Record<string, string>>;

/** Writes logs into a run's directory. They may come from another machine, so each part of a path is reduced to a plain name. */
export function writeLogs(run: string, logs: Logs): void {
  for (const [path, text] of Object.entries(logs)) {
    const parts = path.split('/').map((part) => part.replace(/[^\w.@+-]|^\.*$/g, '_'));
    makeFolders(join(run, 'logs', ...parts.slice(0, -1)));
    writeFileSync(join(run, 'logs', ...parts), text);
  }
}
