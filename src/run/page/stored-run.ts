import { basename, join } from 'node:path';
import { exactSpansOf } from '../../../checkers/history/fault-spans.ts';
import type { History } from '../../../histories/history.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { useRecordedCpu } from '../../core/runtime/cpu-model.ts';
import { anomalyKinds, type Outcome } from '../../core/spec/outcome.ts';
import { nodesOf, type ResolvedSpec } from '../../core/spec/resolve.ts';
import { allOf } from '../../core/world/happening.ts';
import { isSimulated } from '../../core/world/world.ts';
import type { PageMaker } from '../../report/html/page.ts';
import { worldEvents } from '../../report/html/recorded.ts';
import { shownRun } from '../../report/html/shown-run.ts';
import { textIn } from '../../store/plain-file.ts';
import { earlierReleaseOf, openRun, type RecordedRun } from '../../store/recorded-run.ts';
import { VERDICT_FILE, writeTrail } from '../../store/run-folder.ts';
import { recordedHappenings } from '../../worlds/local/record/happenings.ts';
import { fingerprintOf, type UnjudgedRun } from '../judging/judge.ts';
import { performTest } from '../perform/perform-test.ts';
import { compareRuns } from '../stored-runs/compare-runs.ts';
import { resolveStoredSpec } from '../stored-runs/resolve-stored-spec.ts';
import { type Following, followLostValue } from '../trail/follow-lost-value.ts';
import { inputsIn } from '../trials/inputs.ts';
import { type PackedRun, pageFor } from './packed-run.ts';

/**
 * Packs a stored run for a page. Throws a `UsageError` if the run was cut short, or if it does not replay. With
 * `orRecorded`, or if an earlier release recorded it, a run that does not replay is shown from its recorded events instead. With `follows`, the replay also traces
 * a value that the run lost.
 */
export async function storedRun(
  folder: string,
  momus: string,
  orRecorded: boolean,
  follows = false,
): Promise<PackedRun> {
  const recorded = openRun(folder);
  if (recorded.record === undefined)
    throw new UsageError(`${folder}: the run was cut short, so nothing was checked`);
  useRecordedCpu(recorded.record.platform?.cpuid);
  const resolved = await resolveStoredSpec(recorded.specFile);
  const release = earlierReleaseOf(recorded);
  const mayFollow = follows && recorded.trail === undefined && isSimulated(resolved.spec.world);
  const following = mayFollow ? followLostValue(recorded.verdicts, await recorded.history()) : undefined;
  // The messages between the servers are not worth the cost of repeating a livelock.
  const skipsReplay = resolved.spec.world === 'virtual' && anomalyKinds(recorded).includes('livelock');
  const replayed =
    isSimulated(resolved.spec.world) && !skipsReplay
      ? await replay(resolved, recorded, following)
      : undefined;
  const trail = replayed && following?.trail();
  if (trail !== undefined) writeTrail(folder, trail);
  if (replayed === undefined && resolved.spec.world === 'sim' && !orRecorded && !release)
    throw new UsageError(
      'the run did not replay: the system is not deterministic, or has changed since the run',
    );
  const { page, history, redaction } = replayed ?? (await readBack(folder, resolved, recorded));
  const { momus: version, node, ...record } = recorded.record;
  const verdict = JSON.parse(textIn(join(folder, VERDICT_FILE)) ?? '{}') as Pick<
    Outcome,
    'valid' | 'verdicts' | 'beyond'
  >;
  const stored: Outcome = { ...record, ...verdict, spec: resolved.spec };
  // Releases up to 0.5.0 stored their verdicts with secrets.
  const outcome = redaction?.redactOutcome(stored) ?? stored;
  const versions = [
    ['momus', version],
    ['node', node],
  ] as const;
  const shown = shownRun(resolved, outcome, history, {
    momus,
    run: basename(folder),
    versions,
    isOfEarlierRelease: release !== undefined,
  });
  return {
    title: shown.title,
    packed: page.pack({ ...shown, why: recorded.why, trail: trail ?? recorded.trail }),
  };
}

/** A page that has received the events of a run, and its history. */
interface TracedRun {
  readonly page: PageMaker;
  readonly history: History;
  readonly redaction?: UnjudgedRun['redaction'];
}

/** Replays a run with tracing. Returns undefined if the replay differs. */
async function replay(
  resolved: ResolvedSpec,
  recorded: RecordedRun,
  following: Following | undefined,
): Promise<TracedRun | undefined> {
  const page = pageFor(resolved);
  const onHappening = allOf([page.trace.onHappening, following?.onHappening]);
  // Redacted requests cannot be sent again, so the replay then obtains its inputs from further runs.
  const hasInputs = resolved.spec.trial !== undefined && recorded.record?.redactedFingerprint === undefined;
  const trialInputs = hasInputs ? inputsIn(await recorded.history()) : undefined;
  const performed = await performTest(resolved, {
    onHappening,
    halt: following?.halt,
    states: true,
    trialInputs,
  });
  const { history, redaction } = performed;
  const { same } = await compareRuns(recorded, history, fingerprintOf(performed));
  return same ? { page, history, redaction } : undefined;
}

/** Builds the page from the events recorded in the run's directory. */
async function readBack(folder: string, resolved: ResolvedSpec, recorded: RecordedRun): Promise<TracedRun> {
  const page = pageFor(resolved);
  const history = await recorded.history();
  const cuts = exactSpansOf(history).filter(({ kind }) => kind === 'network/cut');
  const isCut = (from: string, to: string, time: number) =>
    cuts.some(({ begin, end, from: event, part }) => {
      const { grudge } = (part ?? history.value(event) ?? {}) as {
        readonly grudge?: Readonly<Record<string, readonly string[]>>;
      };
      return time > begin && time < end && grudge?.[to]?.includes(from);
    });
  const nodes = nodesOf(resolved);
  page.addAll([...worldEvents(history), ...recordedHappenings(folder, nodes, isCut)]);
  return { page, history };
}
