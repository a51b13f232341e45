import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { History } from '../../histories/history.ts';
import { JsonlWriter } from '../../histories/json/jsonl-writer.ts';
import type { Op } from '../../histories/op.ts';
import { newerVersionError, versionOf } from '../../histories/stored-version.ts';
import { writeHistory } from '../../histories/write.ts';
import { removeTree } from '../core/runtime/remove.ts';
import { statUserPath } from '../core/runtime/stat-user-path.ts';
import { isRejection } from '../core/spec/blind-spots.ts';
import { formatSpec, isSameSpec } from '../core/spec/file/format.ts';
import type { Inevitability } from '../core/spec/inevitability.ts';
import type { Outcome } from '../core/spec/outcome.ts';
import type { FailureRate } from '../core/spec/past-failure.ts';
import type { TestSpec } from '../core/spec/test-spec.ts';
import type { DataTrail } from '../core/world/data-trail.ts';
import { isSimulated } from '../core/world/world.ts';
import { COMMIT, VERSION } from '../version.ts';
import { renameWithRetries, writeAtomically } from './atomic-write.ts';
import { eachLine } from './each-line.ts';
import { makeFolders } from './make-folders.ts';
import { textIn } from './plain-file.ts';

export const SPEC_FILE = 'spec.yaml';
export const HISTORY_FILE = 'history.jsonl';
export const VERDICT_FILE = 'verdict.json';
export const RUN_FILE = 'run.json';
/** The result of `momus why`, if it was run. */
export const WHY_FILE = 'why.json';
/** The trail of the value that the run lost, if a replay has traced it. */
export const TRAIL_FILE = 'trail.json';
/** The page that shows the run. */
export const REPORT_FILE = 'report.html';

/** The content of `run.json`. It is written last, so its presence shows that the run is complete. */
export interface RunManifest {
  readonly id: string;
  readonly fingerprint: string;
  readonly redactedFingerprint?: Outcome['redactedFingerprint'];
  readonly momus: string;
  /** The commit from which Momus was built, if known. */
  readonly commit?: string | undefined;
  readonly node: string;
  readonly platform?: Outcome['platform'];
  readonly counts: Readonly<Record<string, number>>;
  /** The replay command, if the spec is not enough because the system is an object in a test file. */
  readonly replay?: string | undefined;
  /** These four fields are copied from the `Outcome`. */
  readonly faults?: Outcome['faults'];
  readonly servers?: Outcome['servers'];
  readonly programs?: Outcome['programs'];
  readonly files?: Outcome['files'];
  /** The failure rate of the runs that were started together with this one. */
  readonly rate?: FailureRate | undefined;
}

/** A run's outcome, with the command that replays it. */
export type KeptOutcome = Outcome & Pick<RunManifest, 'replay'>;

/** A run that is being written to disk. */
export interface RunFolder {
  readonly id: string;
  readonly path: string;
  /** Appends a history event as it happens. */
  append(op: Op): void;
  /** Empties the history when the run restarts. */
  restart(): void;
  /** Closes the history and writes the outcome. Returns the run's ID, or the ID of an identical earlier run, in which case this directory is removed. */
  finish(outcome: KeptOutcome): string;
  /** Ends the history of a run without a verdict, and writes why there is none. */
  fail(reason: string): void;
  /** Closes the history, unless it is already closed. */
  close(): void;
}

/** Creates the directory for a new run, with the first free name among `id`, `id-2`, `id-3` ... */
export function beginRun(runs: string, id: string, spec: TestSpec): RunFolder {
  const { path, id: uniqueId } = makeFolder(runs, id);
  const initialSpec = formatSpec(spec);
  writeAtomically(join(path, SPEC_FILE), initialSpec);
  // Write each line at once, so that no event is lost if this process is killed.
  const beginHistory = () => new JsonlWriter(join(path, HISTORY_FILE), { batch: 0 });
  let writer = beginHistory();
  return {
    id: uniqueId,
    path,
    append: (op) => writer.append(op),
    restart() {
      writer.close();
      writer = beginHistory();
    },
    finish(outcome) {
      writer.close();
      const earlier = isSimulated(outcome.spec.world) ? earlierCopy(runs, id, uniqueId, outcome) : undefined;
      if (earlier !== undefined) {
        replaceLogs(path, join(runs, earlier));
        writeOutcome(join(runs, earlier), earlier, outcome);
        removeTree(path);
        return earlier;
      }
      // The final spec may have more settings than the initial one.
      const finalSpec = formatSpec(outcome.spec);
      if (finalSpec !== initialSpec) writeAtomically(join(path, SPEC_FILE), finalSpec);
      writeOutcome(path, uniqueId, outcome);
      return uniqueId;
    },
    fail(reason) {
      writer.close();
      writeAtomically(join(path, VERDICT_FILE), asJson({ valid: 'unknown', verdicts: [], reason }));
    },
    close: () => writer.close(),
  };
}

/**
 * Stores a finished run and returns its ID. This is atomic: the run is written under `unfinished` and then moved. If a run with
 * the same spec, history and result already exists, only its outcome is rewritten.
 */
export function keepRun(
  runs: string,
  unfinished: string,
  id: string,
  outcome: KeptOutcome,
  history: History | string,
): string {
  for (let n = 1; ; n++) {
    const uniqueId = numbered(id, n);
    const path = join(runs, uniqueId);
    if (!existsSync(path)) {
      if (moveInto(path, unfinished, uniqueId, outcome, history)) return uniqueId;
    } else if (isSameRun(path, outcome)) {
      writeOutcome(path, uniqueId, outcome);
      return uniqueId;
    }
  }
}

/** Writes a run to a temporary directory and moves it to `path`. Returns false if another process has created `path` meanwhile. */
function moveInto(
  path: string,
  unfinished: string,
  id: string,
  outcome: KeptOutcome,
  history: History | string,
): boolean {
  // A UUID rather than the PID, since processes in two containers may have the same PID.
  const draft = join(unfinished, `${id}.${randomUUID()}`);
  makeFolders(draft);
  try {
    writeAtomically(join(draft, SPEC_FILE), formatSpec(outcome.spec));
    const file = join(draft, HISTORY_FILE);
    if (typeof history === 'string') writeFileSync(file, history);
    else writeHistory(file, history);
    writeOutcome(draft, id, outcome);
    renameWithRetries(draft, path);
    return true;
  } catch (error) {
    removeTree(draft);
    const { code = '', syscall } = error as NodeJS.ErrnoException;
    // For an existing target, POSIX allows ENOTEMPTY and EEXIST, and Windows gives EPERM.
    if (syscall === 'rename' && ['ENOTEMPTY', 'EEXIST', 'EPERM'].includes(code) && existsSync(path))
      return false;
    throw error;
  }
}

/** The age (ms) after which an unfinished run counts as abandoned. Writing a run takes only a moment. */
const ABANDONED_AFTER = 3_600_000;

/** Removes unfinished runs that killed processes left. It goes by age, since processes in other containers are invisible. */
export function sweepUnfinished(unfinished: string): void {
  if (!existsSync(unfinished)) return;
  for (const name of readdirSync(unfinished)) {
    const draft = join(unfinished, name);
    const touched = statSync(draft, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    if (Date.now() - touched > ABANDONED_AFTER) removeTree(draft);
  }
}

/** Finds a stored run with the same spec, history and result among `id`, `id-2`, ..., stopping before `ownId`. */
function earlierCopy(runs: string, id: string, ownId: string, outcome: Outcome): string | undefined {
  for (let n = 1; numbered(id, n) !== ownId; n++)
    if (isSameRun(join(runs, numbered(id, n)), outcome)) return numbered(id, n);
  return undefined;
}

/**
 * Replaces a stored run's logs and captures with those of an identical newer run. They are not part of the fingerprint, so
 * they can differ, for example after a log statement was added.
 */
function replaceLogs(from: string, to: string): void {
  for (const name of readdirSync(from)) {
    if (name === SPEC_FILE || name === HISTORY_FILE) continue;
    removeTree(join(to, name));
    renameWithRetries(join(from, name), join(to, name));
  }
}

/** Finds the newest later run with the same spec as run `id`. Such a run exists if the test was repeated after a code change. */
export function newerRun(runs: string, id: string): string | undefined {
  const storedAt = (name: string) => statUserPath(join(runs, name, RUN_FILE))?.mtimeMs ?? 0;
  const specOf = (name: string) => textIn(join(runs, name, SPEC_FILE));
  let newest = id;
  for (let n = 2; existsSync(join(runs, numbered(id, n))); n++) {
    const other = numbered(id, n);
    if (storedAt(other) > storedAt(newest) && specOf(other) === specOf(id)) newest = other;
  }
  return newest === id ? undefined : newest;
}

function isSameRun(path: string, outcome: Outcome): boolean {
  const { fingerprint, redactedFingerprint, spec } = outcome;
  if (fingerprintIn(path) !== (redactedFingerprint ?? fingerprint)) return false;
  // Integrity checks, assertions and checkers can judge the same history differently.
  if (resultOf(JSON.parse(textIn(join(path, VERDICT_FILE))!)) !== resultOf(outcome)) return false;
  const text = textIn(join(path, SPEC_FILE));
  return text !== undefined && isSameSpec(text, formatSpec(spec));
}

/** Leaves out the rejections of blind spots, which `writeVerdict` may add after a run is stored. */
function resultOf({ verdicts }: Partial<Pick<Outcome, 'verdicts'>>): string | undefined {
  const failures = verdicts?.filter((verdict) => verdict.valid !== true && !isRejection(verdict));
  return JSON.stringify(failures?.map(({ checker, valid, anomalies }) => [checker, valid, anomalies]));
}

function numbered(id: string, n: number): string {
  return n === 1 ? id : `${id}-${n}`;
}

function makeFolder(runs: string, id: string): { path: string; id: string } {
  for (let n = 1; ; n++) {
    const uniqueId = numbered(id, n);
    const path = join(runs, uniqueId);
    try {
      mkdirSync(path);
      return { path, id: uniqueId };
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  }
}

function writeOutcome(path: string, id: string, outcome: KeptOutcome): void {
  const { fingerprint, redactedFingerprint, platform, counts, replay, faults, servers, programs, files } =
    outcome;
  const versions = { momus: VERSION, commit: COMMIT, node: process.version, platform, programs };
  const record: RunManifest = { id, fingerprint, ...versions, counts, replay, faults, servers };
  writeVerdict(path, outcome);
  // A run that is stored again keeps the failure rate of its batch.
  const { rate } = JSON.parse(textIn(join(path, RUN_FILE)) ?? '{}') as Partial<RunManifest>;
  writeAtomically(join(path, RUN_FILE), asJson({ ...record, redactedFingerprint, files, rate }));
}

/** Writes or replaces the verdict of a run. */
export function writeVerdict(path: string, { valid, beyond, endedBy, output, verdicts }: Outcome): void {
  writeAtomically(join(path, VERDICT_FILE), asJson({ valid, beyond, endedBy, output, verdicts }));
}

/** Adds to a finished run the failure rate of the runs that were started with it. */
export function writeRate(path: string, rate: FailureRate): void {
  const file = join(path, RUN_FILE);
  const record = JSON.parse(textIn(file) ?? '') as RunManifest;
  writeAtomically(file, asJson({ ...record, rate } satisfies RunManifest));
}

/** Stores the point at which a run's failure became inevitable. */
export function writeInevitability(path: string, inevitability: Inevitability): void {
  writeAtomically(join(path, WHY_FILE), asJson(inevitability));
}

/** Stores the trail of a run's lost value. */
export function writeTrail(path: string, trail: DataTrail): void {
  writeAtomically(join(path, TRAIL_FILE), asJson(trail));
}

/**
 * Returns the fingerprint of a stored history. Returns undefined if the run is unreadable or a newer release wrote part of it, so
 * that it is never overwritten.
 */
function fingerprintIn(path: string): string | undefined {
  try {
    const [record, verdict] = [RUN_FILE, VERDICT_FILE].map((name) =>
      JSON.parse(textIn(join(path, name)) ?? ''),
    );
    let isSupported =
      newerVersionError('run', record) === undefined && newerVersionError('run', verdict) === undefined;
    eachLine(join(path, HISTORY_FILE), 0, (first) => {
      isSupported &&= newerVersionError('history', JSON.parse(first)) === undefined;
      return 'enough';
    });
    return isSupported ? (record.redactedFingerprint ?? record.fingerprint) : undefined;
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
