import { join } from 'node:path';
import type { Validity, Verdict } from '../../checkers/checker.ts';
import { hasFingerprint } from '../../histories/fingerprint.ts';
import type { History } from '../../histories/history.ts';
import { readHistory } from '../../histories/read.ts';
import { newerVersionError } from '../../histories/stored-version.ts';
import { UsageError } from '../core/errors/usage-error.ts';
import { chosenWorld } from '../core/spec/auto-world.ts';
import { readSpecFile } from '../core/spec/file/read-spec.ts';
import type { Inevitability } from '../core/spec/inevitability.ts';
import { anomalyKinds, type Outcome } from '../core/spec/outcome.ts';
import { functionTestSpec } from '../core/spec/resolve-function-test.ts';
import type { TestSpec } from '../core/spec/test-spec.ts';
import type { DataTrail } from '../core/world/data-trail.ts';
import { earlierRelease, FIRST_SEMANTICS } from '../core/world/semantics.ts';
import { ensureFile, textIn } from './plain-file.ts';
import {
  HISTORY_FILE,
  RUN_FILE,
  type RunManifest,
  SPEC_FILE,
  TRAIL_FILE,
  VERDICT_FILE,
  WHY_FILE,
} from './run-folder.ts';

/** A stored run: its spec, its verdict and its history. */
export interface RecordedRun {
  readonly specFile: string;
  /** Absent when the run was cut short. */
  readonly record: RunManifest | undefined;
  /** The overall verdict. Absent if the run was cut short. */
  readonly valid: Validity | undefined;
  /** Verdicts of the checkers. */
  readonly verdicts: readonly Verdict[];
  readonly beyond: Outcome['beyond'];
  readonly endedBy: Outcome['endedBy'];
  readonly output: Outcome['output'];
  /** Why there is no verdict, if that is known. */
  readonly reason: string | undefined;
  /** The kinds of anomaly that were found, each once. */
  readonly anomalies: readonly string[];
  /** When the failure became inevitable, if `momus why` has determined that. */
  readonly why: Inevitability | undefined;
  /** The trail of the lost value, if a replay has traced it. */
  readonly trail: DataTrail | undefined;
  /** Reads the run's spec. It does not load the system, which may have changed or been deleted. */
  spec(): TestSpec;
  /** The history, or as much of it as reached the disk. */
  history(): Promise<History>;
}

/** Opens a stored run by its directory. */
export function openRun(folder: string): RecordedRun {
  const {
    valid,
    verdicts = [],
    beyond = [],
    endedBy,
    output,
    reason,
  } = readVerdict(join(folder, VERDICT_FILE));
  const specFile = join(folder, SPEC_FILE);
  return {
    specFile,
    record: manifestIn(folder),
    valid,
    verdicts,
    beyond,
    endedBy,
    output,
    reason,
    anomalies: anomalyKinds({ verdicts }),
    why: readOptional(join(folder, WHY_FILE)),
    trail: trailIn(folder),
    spec: () => specIn(specFile),
    async history() {
      const file = join(folder, HISTORY_FILE);
      // A missing file is reported by `readHistory`.
      ensureFile(file);
      return (await readHistory(file, { processes: 'any', tuples: false })).history;
    },
  };
}

/** Names the release that recorded a run, unless this release repeats its runs exactly. */
export function earlierReleaseOf(run: RecordedRun): string | undefined {
  return earlierRelease(run.spec().semantics, run.record?.momus);
}

/** Whether a stored history is unchanged since its run was stored. */
export function isIntactHistory(history: History, record: RunManifest | undefined): boolean {
  return record !== undefined && hasFingerprint(history, record.redactedFingerprint ?? record.fingerprint);
}

/** Reads a stored spec. A function test's spec omits some settings, which are filled in here. */
function specIn(file: string): TestSpec {
  ensureFile(file);
  const { anomalies, semantics = FIRST_SEMANTICS, ...data } = readSpecFile(file).data;
  const { system, seed, workload } = data;
  if (system === undefined || seed === undefined || workload === undefined)
    throw new UsageError(`${file}: is not the spec of a run: it lacks a system, a workload or a seed`);
  const spec = { ...data, semantics, world: chosenWorld(data.world) ?? 'sim' } as TestSpec;
  return data.nodes === undefined ? functionTestSpec(spec) : spec;
}

/** Reads the manifest of a run; undefined when the run was cut short. */
export function manifestIn(folder: string): RunManifest | undefined {
  const path = join(folder, RUN_FILE);
  const text = textIn(path);
  if (text === undefined) return undefined;
  try {
    const record = checkVersion(path, JSON.parse(text) as Partial<RunManifest> | null);
    if (typeof record?.fingerprint === 'string') return record as RunManifest;
  } catch (cause) {
    if (cause instanceof UsageError) throw cause;
    throw new UsageError(`${path}: invalid JSON; delete it to replay the run without comparing`, { cause });
  }
  throw new UsageError(`${path}: has no fingerprint; delete it to replay the run without comparing`);
}

/** Reads the trail of a run's lost value; undefined if there is none. */
export function trailIn(folder: string): DataTrail | undefined {
  const trail = readOptional<DataTrail>(join(folder, TRAIL_FILE));
  return Array.isArray(trail?.steps) && Array.isArray(trail.conclusion) ? trail : undefined;
}

/** Reads a file that a later command has added to a run; undefined if it is missing or unreadable. */
function readOptional<T>(path: string): T | undefined {
  const text = textIn(path);
  if (text === undefined) return undefined;
  try {
    const { formatVersion: _, ...content } = checkVersion(path, JSON.parse(text));
    return content;
  } catch (error) {
    if (error instanceof UsageError) throw error;
    return undefined;
  }
}

/** Content of `verdict.json`. */
type StoredVerdict = Pick<Outcome, 'valid' | 'verdicts' | 'beyond' | 'endedBy' | 'output'> & {
  readonly reason: string;
};

function readVerdict(path: string): Partial<StoredVerdict> {
  const text = textIn(path);
  try {
    return checkVersion(path, JSON.parse(text ?? '')) ?? {};
  } catch (error) {
    if (error instanceof UsageError) throw error;
    return {};
  }
}

/** Returns the data, or throws a `UsageError` if a newer release wrote it. */
function checkVersion<T>(path: string, data: T): T {
  const tooNew = newerVersionError('run', data);
  if (tooNew !== undefined) throw new UsageError(`${path}: ${tooNew}`);
  return data;
}
