import {
  accessSync,
  appendFileSync,
  closeSync,
  constants,
  existsSync,
  openSync,
  readdirSync,
  readSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { History } from '../../histories/history.ts';
import { versionOf } from '../../histories/stored-version.ts';
import { UsageError } from '../core/errors/usage-error.ts';
import { statUserPath } from '../core/runtime/stat-user-path.ts';
import { publicSpec } from '../core/spec/file/format.ts';
import type { Outcome } from '../core/spec/outcome.ts';
import type { FailureRate } from '../core/spec/past-failure.ts';
import type { TestSpec } from '../core/spec/test-spec.ts';
import { didYouMean } from '../core/text/did-you-mean.ts';
import { inQuotes } from '../core/text/in-quotes.ts';
import { lastLogLines } from './last-output.ts';
import { makeFolders } from './make-folders.ts';
import { ensureFile, hasFile, isFile } from './plain-file.ts';
import { manifestIn, trailIn } from './recorded-run.ts';
import {
  beginRun,
  keepRun,
  type Logs,
  REPORT_FILE,
  type RunFolder,
  SPEC_FILE,
  sweepUnfinished,
  writeLogs,
  writeRate,
  writeVerdict,
} from './run-folder.ts';
import { runId } from './run-id.ts';
import { withStoreErrors } from './store-error.ts';

/** Where runs are stored unless the user says otherwise. */
export const DEFAULT_STORE = '.momus';

/** The `--store` value with which a command finds the run in this directory. Undefined for the default store. */
export function storeOptionOf(runFolder: string): string | undefined {
  const store = dirname(dirname(runFolder));
  return resolve(store) === resolve(DEFAULT_STORE) ? undefined : store;
}

/** A line of `index.jsonl`. It may be the only record of its run. */
export interface IndexLine extends Pick<Outcome, 'spec' | 'valid' | 'fingerprint'> {
  /** The run's directory, if it was kept. */
  readonly run?: string | undefined;
}

/** Details of a run that `Store.keep` stores. */
export interface KeepOptions {
  /** The run's trial number in an exploration, where several runs may have the same seed. */
  readonly trial?: number | undefined;
  /** A suffix for the run's ID. Default: its trial number. */
  readonly suffix?: string | undefined;
  /** The command that replays the run, if its spec is not enough. */
  readonly replay?: string | undefined;
  readonly logs?: Logs | undefined;
}

/** The stored runs, each with a directory under `runs/` and a line in `index.jsonl`. Every method may throw a `UsageError`. */
export class Store {
  readonly folder: string;
  readonly runs: string;
  private readonly unfinished: string;

  constructor(folder: string) {
    this.folder = folder;
    this.runs = join(folder, 'runs');
    this.unfinished = join(folder, 'unfinished');
  }

  /** The `--store` value for commands that use this store. Undefined for the default store. */
  get named(): string | undefined {
    return this.folder === DEFAULT_STORE ? undefined : this.folder;
  }

  /** Makes sure that runs can be stored, before time is spent on one. */
  prepare(): void {
    withStoreErrors(this.folder, () => {
      // Keep the default store out of the project's version control.
      if (this.folder === DEFAULT_STORE && !existsSync(this.folder)) createGitIgnored(this.folder);
      makeFolders(this.runs);
      accessSync(this.runs, constants.W_OK);
      sweepUnfinished(this.unfinished);
    });
  }

  /** Creates the directory for a run that is about to start. */
  begin(spec: TestSpec): RunFolder {
    return withStoreErrors(this.folder, () => beginRun(this.runs, runId(spec), spec));
  }

  /** Stores a finished run and returns its ID. An identical run is stored only once. `history` may be given as JSON Lines. */
  keep(
    outcome: Outcome,
    history: History | string,
    {
      trial,
      replay,
      logs = {},
      suffix = trial === undefined ? undefined : `trial-${trial}`,
    }: KeepOptions = {},
  ): string {
    const id = runId(outcome.spec) + (suffix === undefined ? '' : `-${suffix}`);
    return withStoreErrors(this.folder, () => {
      const storedId = keepRun(this.runs, this.unfinished, id, { ...outcome, replay }, history);
      writeLogs(this.folderOf(storedId), logs);
      return storedId;
    });
  }

  /** Stores the spec and the logs of a run that has no history, and returns its ID. `reason` says why it has none. */
  keepSpec(spec: TestSpec, logs: Logs = {}, reason?: string): string {
    const folder = this.begin(spec);
    withStoreErrors(this.folder, () => {
      if (reason === undefined) folder.close();
      else folder.fail(reason);
      writeLogs(folder.path, logs);
    });
    return folder.id;
  }

  /** Records, with a failed run, the failure rate of the runs that were started with it. */
  noteRate(id: string, rate: FailureRate): void {
    withStoreErrors(this.folder, () => writeRate(this.folderOf(id), rate));
  }

  /** Replaces the verdict of a stored run, once the other runs of its test are known. */
  noteVerdict(id: string, outcome: Outcome): void {
    withStoreErrors(this.folder, () => writeVerdict(this.folderOf(id), outcome));
  }

  /** The names of the stored campaigns. */
  campaignNames(): string[] {
    const folder = join(this.folder, 'campaigns');
    return statUserPath(folder)?.isDirectory() ? readdirSync(folder) : [];
  }

  /** Whether a run with this ID is stored. An ID from an untrusted source cannot name a directory outside the store. */
  has(id: string): boolean {
    const folder = resolve(this.folderOf(id));
    return dirname(folder) === resolve(this.runs) && statUserPath(folder)?.isDirectory() === true;
  }

  /** Returns the directory for a run ID, whether or not it exists. */
  folderOf(id: string): string {
    return join(this.runs, id);
  }

  /** Looks up a run by ID or path, and returns the details for its record: directory, report, output, trail, versions and replay command. */
  place(run: string) {
    const folder = this.find(run);
    const record = manifestIn(folder);
    const report = join(folder, REPORT_FILE);
    const trail = trailIn(folder);
    const isInStore = resolve(dirname(folder)) === resolve(this.runs);
    return {
      // A run outside this store is identified by its path alone.
      ...(isInStore ? { run: basename(folder), store: this.named } : { run: folder, store: undefined }),
      folder,
      output: lastLogLines(folder),
      ...(hasFile(report) ? { report } : {}),
      ...(record && { versions: { momus: record.momus, commit: record.commit, node: record.node } }),
      ...(trail && { trail }),
      // Without a recorded command, the run is replayed by its ID.
      replay: record?.replay,
    };
  }

  /** Adds lines to the index. */
  note(lines: readonly IndexLine[]): void {
    const text = lines.map(
      ({ spec, ...rest }) =>
        `${JSON.stringify({ ...rest, spec: publicSpec(spec), ...versionOf('index') })}\n`,
    );
    const file = join(this.folder, 'index.jsonl');
    ensureFile(file);
    // Terminate a partial line left by a killed process or a full disk, so that it does not corrupt the next line.
    withStoreErrors(this.folder, () =>
      appendFileSync(file, `${hasPartialLastLine(file) ? '\n' : ''}${text.join('')}`),
    );
  }

  /** Returns the directory of a run, given its ID or path. Throws a `UsageError` if there is no such run. */
  find(run: string): string {
    for (const folder of [this.folderOf(run), run]) {
      if (hasFile(join(folder, SPEC_FILE))) return folder;
    }
    const ids = this.ids();
    const available =
      ids.length === 0 ? 'no run is stored there' : `the newest are ${ids.slice(0, 3).join(', ')}`;
    const hint = this.hintFor(run) ?? didYouMean(run, ids);
    throw new UsageError(`no run ${inQuotes(run)} in ${this.runs}${hint}; ${available}`);
  }

  /** Returns a hint if the name belongs to a campaign or a file rather than a run. */
  private hintFor(name: string): string | undefined {
    if (existsSync(join(this.folder, 'campaigns', name)))
      return ' (it is a campaign; its failing runs are stored separately)';
    if (isFile(name)) return ' (it is a file: momus check takes a history, momus test a test)';
    return undefined;
  }

  /** The id of the newest run. */
  newest(): string {
    const [newest] = this.ids();
    if (newest === undefined) throw new UsageError(`no run is stored in ${this.runs}; momus test stores one`);
    return newest;
  }

  /** The ids of all stored runs, newest first. */
  ids(): string[] {
    if (!existsSync(this.runs)) return [];
    // Skip entries that were deleted meanwhile or are not directories.
    const ages = withStoreErrors(this.folder, () => readdirSync(this.runs)).flatMap((id) => {
      const stats = statUserPath(join(this.runs, id));
      return stats?.isDirectory() ? [{ id, age: stats.mtimeMs }] : [];
    });
    return ages.sort((a, b) => b.age - a.age).map(({ id }) => id);
  }
}

function createGitIgnored(folder: string): void {
  makeFolders(folder);
  writeFileSync(join(folder, '.gitignore'), '*\n');
}

/** Whether a file ends with an unterminated line. */
function hasPartialLastLine(file: string): boolean {
  const size = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
  if (size === 0) return false;
  const handle = openSync(file, 'r');
  try {
    const last = Buffer.alloc(1);
    readSync(handle, last, 0, 1, size - 1);
    return last[0] !== 10;
  } finally {
    closeSync(handle);
  }
}
