import { appendFileSync, existsSync, readFileSync, statSync, truncateSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { versionOf, whyTooNew } from '../../histories/stored-version.ts';
import { UsageError } from '../core/errors/usage-error.ts';
import { removeFile } from '../core/runtime/remove.ts';
import { writeAtomically } from './atomic-write.ts';
import { eachLine } from './each-line.ts';
import { type FileLock, lockFile } from './file-lock.ts';
import { makeFolders } from './make-folders.ts';
import { ensureFile, hasFile, textIn } from './plain-file.ts';
import { storing } from './store-error.ts';

const CAMPAIGN_FILE = 'campaign.json';
const RUNS_FILE = 'runs.jsonl';
const LOCK_FILE = 'lock';

/** `campaign.json`: a campaign that goes on or has ended. */
export interface CampaignRecord {
  readonly name: string;
  /** The build of Momus that performs it; another might find something else. */
  readonly build: string;
  /** Whether it came to its end; if not, it goes on where it stopped. */
  readonly ended: boolean;
  /** Expected result. */
  readonly expect: 'valid' | 'bugs-found';
  /** Set for the general campaign of a server, in which each kind of anomaly is a failure of its own. */
  readonly isGeneral?: true;
  /** Runs that there will be in the end; absent where that depends on what they find. */
  readonly runs?: number | undefined;
  /** The results of reducing failing runs, by the ID of their cause. */
  readonly reductions?: Readonly<Record<string, unknown>> | undefined;
  /** The entries of its known-findings file; absent if it has none. */
  readonly known?: readonly unknown[] | undefined;
  /** The systems with their parameters, as known findings name them. */
  readonly subjects?: readonly string[] | undefined;
  /** Its tests by the ids that the index uses, each as in a spec file. */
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

  /** Takes the folder for this process; throws a `UsageError` when another has it. */
  open(): void {
    const file = join(this.path, LOCK_FILE);
    storing(this.store, () => {
      makeFolders(this.path);
      this.lock = lockFile(file, `${process.pid} ${hostname()}`);
      if (this.lock !== undefined) return;
      const wait = 'wait for it, or give this one another name';
      throw new UsageError(`${ownerIn(file)} is running this campaign; ${wait} (${file})`);
    });
  }

  close(): void {
    this.lock?.release();
    this.lock = undefined;
  }

  /** Throws a `UsageError` when the folder is no longer there, or another one stands in its place. */
  ensureOwn(): void {
    if (this.lock?.isHeld()) return;
    throw new UsageError(
      `${this.path} was deleted while the campaign was running; run the same command to start over`,
    );
  }

  /** The record of the campaign; undefined before the first. */
  record(): CampaignRecord | undefined {
    const file = join(this.path, CAMPAIGN_FILE);
    const text = textIn(file);
    return text === undefined ? undefined : known(file, JSON.parse(text) as CampaignRecord);
  }

  /** Replaces the record. */
  write(record: CampaignRecord): void {
    storing(this.store, () =>
      writeAtomically(
        join(this.path, CAMPAIGN_FILE),
        `${JSON.stringify({ ...versionOf('campaign'), ...record }, null, 2)}\n`,
      ),
    );
  }

  /** Forgets all runs, but for those of a newer release. */
  clear(): void {
    const file = join(this.path, RUNS_FILE);
    if (hasFile(file)) {
      eachLine(file, 0, (text) => {
        takeParsed(file, text, () => {});
        return 'enough';
      });
    }
    storing(this.store, () => removeFile(file));
  }

  /** Adds lines: all or, whatever goes wrong, none. */
  append(lines: readonly object[]): void {
    const text = lines.map((line) => `${JSON.stringify({ ...line, ...versionOf('campaign') })}\n`).join('');
    const file = join(this.path, RUNS_FILE);
    ensureFile(file, { orDevice: true });
    storing(this.store, () => {
      const before = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
      try {
        appendFileSync(file, text);
      } catch (error) {
        cutOff(file, before);
        throw error;
      }
    });
  }

  /** Gives every line to `take`. A last line without its end, as a killed process leaves it, is cut off; damaged lines are left out. */
  read(take: (line: unknown) => void): void {
    const file = join(this.path, RUNS_FILE);
    if (!hasFile(file)) return;
    const whole = storing(this.store, () => eachLine(file, 0, (text) => takeParsed(file, text, take)));
    storing(this.store, () => truncateSync(file, whole));
  }

  /** Whether a process has it, or had it and was killed. */
  isOpen(): boolean {
    return existsSync(join(this.path, LOCK_FILE));
  }

  /** When the last run was added, ms since 1970; undefined before the first. */
  touched(): number | undefined {
    return statSync(join(this.path, RUNS_FILE), { throwIfNoEntry: false })?.mtimeMs;
  }

  /** When the record was written, ms since 1970. */
  begun(): number | undefined {
    return statSync(join(this.path, CAMPAIGN_FILE), { throwIfNoEntry: false })?.mtimeMs;
  }

  /** Reads new lines while another process writes: gives those from a byte on to `take`, and returns where the last one ends. */
  follow(from: number, take: (line: unknown) => void): number {
    const file = join(this.path, RUNS_FILE);
    return hasFile(file) ? eachLine(file, from, (text) => takeParsed(file, text, take)) : from;
  }
}

/** The owner of the folder, by its lock file. */
function ownerIn(lock: string): string {
  if (!existsSync(lock)) return 'another process, which just ended,';
  // There a file that is locked can't be read.
  if (process.platform === 'win32') return 'another process';
  const [pid, host] = readFileSync(lock, 'utf8').split(' ');
  return host === undefined || host === hostname() ? `process ${pid}` : `on ${host}, process ${pid}`;
}

/** Removes lines that the disk had no room for. Where even that fails, `read` cuts off the torn line. */
function cutOff(file: string, size: number): void {
  try {
    truncateSync(file, size);
  } catch {}
}

/** Passes on the data of a line. A line that a failing disk has damaged is left out, so its run is performed again. */
function takeParsed(file: string, text: string, take: (line: unknown) => void): void {
  let line: unknown;
  try {
    line = JSON.parse(text);
  } catch {
    return;
  }
  take(known(file, line));
}

/** Data of a campaign. Throws a `UsageError` where a newer release has written them. */
function known<T>(file: string, data: T): T {
  const tooNew = whyTooNew('campaign', data);
  if (tooNew !== undefined) throw new UsageError(`${file}: ${tooNew}`);
  return data;
}
