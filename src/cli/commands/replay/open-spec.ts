import { UsageError } from '../../../core/errors/usage-error.ts';
import { useRecordedCpu } from '../../../core/runtime/cpu-model.ts';
import { readSpecFile } from '../../../core/spec/file/read-spec.ts';
import type { PastFailure } from '../../../core/spec/past-failure.ts';
import { type ResolvedSpec, resolveSpec } from '../../../core/spec/resolve.ts';
import type { ScriptedFault } from '../../../core/spec/script.ts';
import { earlierRelease, FIRST_SEMANTICS } from '../../../core/world/semantics.ts';
import { isSimulated } from '../../../core/world/world.ts';
import { registryWith } from '../../../run/user-files/registry-with.ts';
import { isFile } from '../../../store/plain-file.ts';
import { earlierReleaseOf, openRun, type RecordedRun } from '../../../store/recorded-run.ts';
import { Store } from '../../../store/store.ts';

/** Opens the spec of a stored run (by id or directory), or a spec file. */
export async function openSpec(run: string, store: string): Promise<ResolvedSpec> {
  return (await openRunOrFile(run, new Store(store))).resolved;
}

/** A run to replay. `recorded` is the stored run, or undefined for a spec file. */
export interface OpenedRun extends SavedTest {
  readonly recorded: RecordedRun | undefined;
  /** The release that recorded the run, if this release may not repeat it. */
  readonly recordedBy: string | undefined;
}

/** Opens a run by its id, its directory or a spec file. */
export async function openRunOrFile(run: string, store: Store): Promise<OpenedRun> {
  const recorded = isFile(run) ? undefined : openRun(store.find(run));
  useRecordedCpu(recorded?.record?.platform?.cpuid);
  const saved = await openSaved(recorded?.specFile ?? run);
  const recordedBy = recorded ? earlierReleaseOf(recorded) : earlierRelease(saved.past.semantics);
  return { ...saved, recorded, recordedBy };
}

/** Like `openRunOrFile`, but throws a `UsageError` if the run is in real time. */
export async function openSimulated(run: string, store: Store): Promise<OpenedRun> {
  const opened = await openRunOrFile(run, store);
  const { world } = opened.resolved.spec;
  if (!isSimulated(world))
    throw new UsageError(`${run}: time is real in the ${world} world, so its runs cannot be rewound`);
  return opened;
}

/** A saved spec, with the failure recorded in its file. */
export interface SavedTest {
  readonly resolved: ResolvedSpec;
  readonly past: PastFailure;
  /** Whether the file has a trial. If 0.5.0 saved it, `resolved` has a search in its place. */
  readonly isTrial?: boolean;
}

export async function openSaved(file: string): Promise<SavedTest> {
  const { data, locate } = readSpecFile(file);
  const { system, seed, anomalies = [], recorded: { failed, runs, faults, ...positions } = {} } = data;
  if (system === undefined) throw new UsageError(`${file}: names no system`);
  if (seed === undefined)
    throw new UsageError(
      `${file}: has no seed, so there is nothing to replay; run it with momus test --spec`,
    );
  return {
    resolved: resolveSpec({ ...data, system, seed }, await registryWith(data), locate),
    isTrial: data.trial !== undefined,
    past: {
      semantics: data.semantics ?? (anomalies.length > 0 ? FIRST_SEMANTICS : undefined),
      anomalies,
      ...positions,
      ...(failed !== undefined && runs !== undefined && { rate: { failed, runs } }),
      faults: faults as readonly ScriptedFault[] | undefined,
    },
  };
}
