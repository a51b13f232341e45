import { appendFileSync, existsSync, readFileSync, statSync, truncateSync } from 'node:fs';
import { hostname } from 'node:os';
import { basename, join } from 'node:path';
import { newerVersionError, versionOf } from '../../histories/stored-version.ts';
import { UsageError } from '../core/errors/usage-error.ts';
import { removeFile, removeTree } from '../core/runtime/remove.ts';
import { renameWithRetries, writeAtomically } from './atomic-write.ts';
import { COVERAGE_FILES } from './coverage-file.ts';
import { eachLine } from './each-line.ts';
import { type FileLock, isLocked, lockFile } from './file-lock.ts';
import { makeFolders } from './make-folders.ts';
import { ensureFile, hasFile, textIn } from './plain-file.ts';
import { withStoreErrors } from './store-error.ts';

const CAMPAIGN_FILE = 'campaign.json';
const RUNS_FILE = 'runs.jsonl';
const LOCK_FILE = 'lock';
const PROGRESS_FILE = 'progress.txt';

/** The campaign's page, and the directory with a page for each finding. */
export const CAMPAIGN_PAGE = 'report.html';
export const FINDING_PAGES = 'findings';

/** The files that describe a campaign's result, and are written when it ends. */
const PAGES = [CAMPAIGN_PAGE, FINDING_PAGES, ...Object.values(COVERAGE_FILES)];

/** The page of the latest campaign, at the top of the store. That directory may be the user's, so the name is not a common one. */
export const LATEST_PAGE = 'latest-campaign.html';

/** The content of `campaign.json`, for a running or finished campaign. */
export interface CampaignRecord {
  readonly name: string;
  /** The build of Momus that runs the campaign. Another build might give different results. */
  readonly build: string;
  /** Whether the campaign finished. Otherwise it resumes where it stopped. */
  readonly ended: boolean;
  /** The expected result of the campaign. */
  readonly expect: 'valid' | 'bugs-found';
  /** Set for the general campaign of a server, in which each kind of anomaly counts as a separate failure. */
  readonly isGeneral?: true;
  /** For a general campaign, the names of all that it could draw. */
  readonly plan?:
    | {
        readonly cards: readonly string[];
        readonly pairs: readonly string[];
        readonly sizes?: readonly number[] | undefined;
      }
    | undefined;
  /** The coverage of each system's sites when the record was written. */
  readonly sites?: Readonly<Record<string, unknown>> | undefined;
  /** The total number of runs. Absent if it depends on their results. */
  readonly runs?: number | undefined;
  /** The results of judging and reducing failing runs. */
  readonly reductions?: Readonly<Record<string, unknown>> | undefined;
  /** The trials of reductions that have shown another failure, in the form of index lines. */
  readonly failedTrials?: readonly unknown[] | undefined;
  /** The entries of the campaign's known-findings file, if it has one. */
  readonly known?: readonly unknown[] | undefined;
  /** The path of that file, as the user gave it. */
  readonly knownFile?: string | undefined;
  /** The tested servers with their versions, such as `etcd 3.5.21`. */
  readonly versions?: readonly string[] | undefined;
  /** The systems and their parameters, named as in known-findings files. */
  readonly subjects?: readonly string[] | undefined;
  /** The `CampaignFacts`. */
  readonly facts?: object | undefined;
  /** The campaign's tests in the form of spec files, by the IDs that the index uses. */
  readonly cells: Readonly<Record<string, unknown>>;
}

/**
 * A campaign on disk: `campaign.json`, and a line for each run in `runs.jsonl`. One process at a time may have it open.
 * Every method may throw a `UsageError`.
 */
export class CampaignFolder {
  readonly path: string;
  private readonly store: string;
  private lock: FileLock | undefined;

  constructor(store: string, name: string) {
    this.store = store;
    this.path = join(store, 'campaigns', name);
  }

  /** Locks the directory for this process. Throws a `UsageError` if another process holds the lock. */
  open(): void {
    const file = join(this.path, LOCK_FILE);
    withStoreErrors(this.store, () => {
      makeFolders(this.path);
      this.lock = lockFile(file, `${process.pid} ${hostname()}`);
      if (this.lock !== undefined) return;
      const wait = 'wait for it to finish, or give this campaign another name';
      throw new UsageError(`${ownerIn(file)} is running this campaign; ${wait} (${file})`);
    });
  }

  close(): void {
    this.writeProgress(undefined);
    this.lock?.release();
    this.lock = undefined;
  }

  /** Throws a `UsageError` if the directory was deleted or replaced. */
  ensureOwn(): void {
    if (this.lock?.isHeld()) return;
    throw new UsageError(
      `${this.path} was deleted while the campaign was running; run the same command to start over`,
    );
  }

  /** Reads the campaign's record. Returns undefined if none was written yet. */
  record(): CampaignRecord | undefined {
    const file = join(this.path, CAMPAIGN_FILE);
    const text = textIn(file);
    return text === undefined ? undefined : checkVersion(file, JSON.parse(text) as CampaignRecord);
  }

  /** Replaces the record. */
  write(record: CampaignRecord): void {
    withStoreErrors(this.store, () =>
      writeAtomically(
        join(this.path, CAMPAIGN_FILE),
        `${JSON.stringify({ ...versionOf('campaign'), ...record }, null, 2)}\n`,
      ),
    );
  }

  /**
   * Empties the list of runs. If a run or a trial has failed, the old campaign is kept under the first free name among `NAME~1`,
   * `NAME~2` ... Throws instead if a newer release wrote it.
   */
  startOver(isFailure: (line: unknown) => boolean): void {
    const file = join(this.path, RUNS_FILE);
    const record = this.record();
    let hasFailure = record?.failedTrials !== undefined;
    this.follow(0, (line) => {
      hasFailure ||= isFailure(line);
    });
    withStoreErrors(this.store, () => {
      if (record === undefined || !hasFailure) return removeFile(file);
      let n = 1;
      while (existsSync(`${this.path}~${n}`)) n++;
      const kept = `${this.path}~${n}`;
      makeFolders(kept);
      const renamed = { ...record, name: basename(kept) };
      writeAtomically(join(kept, CAMPAIGN_FILE), `${JSON.stringify(renamed, null, 2)}\n`);
      if (hasFile(file)) renameWithRetries(file, join(kept, RUNS_FILE));
      for (const name of PAGES)
        if (existsSync(join(this.path, name))) renameWithRetries(join(this.path, name), join(kept, name));
    });
  }

  /** Removes the pages of an earlier process, so that a killed campaign does not leave that verdict as its own. */
  removePages(): void {
    withStoreErrors(this.store, () => {
      for (const name of PAGES) removeTree(join(this.path, name));
      removeFile(join(this.store, LATEST_PAGE));
    });
  }

  /** Publishes or removes the progress line. An error is ignored, since only live pages read that line. */
  writeProgress(line: string | undefined): void {
    if (!this.lock?.isHeld()) return;
    const file = join(this.path, PROGRESS_FILE);
    try {
      if (line === undefined) removeFile(file);
      else writeAtomically(file, line);
    } catch {}
  }

  /** The latest progress line of a running campaign. */
  progress(): string | undefined {
    return textIn(join(this.path, PROGRESS_FILE));
  }

  /** Appends lines. If the write fails, none of them is kept. */
  append(lines: readonly object[]): void {
    const text = lines.map((line) => `${JSON.stringify({ ...line, ...versionOf('campaign') })}\n`).join('');
    const file = join(this.path, RUNS_FILE);
    ensureFile(file, { orDevice: true });
    withStoreErrors(this.store, () => {
      const previousSize = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
      try {
        appendFileSync(file, text);
      } catch (error) {
        tryTruncate(file, previousSize);
        throw error;
      }
    });
  }

  /** Passes each line to `onLine`, skipping damaged lines. Truncates a partial last line, which a killed process may leave. */
  read(onLine: (line: unknown) => void): void {
    const file = join(this.path, RUNS_FILE);
    if (!hasFile(file)) return;
    const completeLength = withStoreErrors(this.store, () =>
      eachLine(file, 0, (text) => parseLine(file, text, onLine)),
    );
    withStoreErrors(this.store, () => truncateSync(file, completeLength));
  }

  /** Whether a process is running the campaign. */
  isLocked(): boolean {
    const file = join(this.path, LOCK_FILE);
    try {
      return hasFile(file) && isLocked(file);
    } catch {
      // The campaign has just ended, or the store was copied to a file system without locks.
      return false;
    }
  }

  /** When the record was written, ms since 1970. */
  recordWrittenAt(): number | undefined {
    return statSync(join(this.path, CAMPAIGN_FILE), { throwIfNoEntry: false })?.mtimeMs;
  }

  /**
   * Passes the lines after byte offset `from` to `onLine`, while another process may be writing. Returns the offset after
   * the last line.
   */
  follow(from: number, onLine: (line: unknown) => void): number {
    const file = join(this.path, RUNS_FILE);
    return hasFile(file) ? eachLine(file, from, (text) => parseLine(file, text, onLine)) : from;
  }
}

/** Describes the process that holds the lock, for an error message. */
function ownerIn(lock: string): string {
  if (!existsSync(lock)) return 'another process, which just ended,';
  // Windows does not allow reading a locked file.
  if (process.platform === 'win32') return 'another process';
  const [pid, host] = readFileSync(lock, 'utf8').split(' ');
  return host === undefined || host === hostname() ? `process ${pid}` : `on ${host}, process ${pid}`;
}

/** Removes the remains of a failed append. If this fails too, `read` truncates the partial line later. */
function tryTruncate(file: string, size: number): void {
  try {
    truncateSync(file, size);
  } catch {}
}

/** Parses a line and passes it to `onLine`. A damaged line is skipped, so its run is performed again. */
function parseLine(file: string, text: string, onLine: (line: unknown) => void): void {
  let line: unknown;
  try {
    line = JSON.parse(text);
  } catch {
    return;
  }
  onLine(checkVersion(file, line));
}

/** Returns the data, or throws a `UsageError` if a newer release wrote it. */
function checkVersion<T>(file: string, data: T): T {
  const tooNew = newerVersionError('campaign', data);
  if (tooNew !== undefined) throw new UsageError(`${file}: ${tooNew}`);
  return data;
}
