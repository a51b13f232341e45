import type { PastFailure } from '../../core/spec/past-failure.ts';
import { isFunctionTest } from '../../core/spec/test-spec.ts';
import type { RecordedRun } from '../../store/recorded-run.ts';
import { scriptOf } from '../perform/script-of.ts';

/** The failure of a stored run, with which runs of a changed program can be compared. */
export async function pastFailureOf(run: RecordedRun): Promise<PastFailure> {
  const { anomalies, record } = run;
  if (anomalies.length === 0) return { anomalies };
  const spec = run.spec();
  // A script holds its faults.
  if (spec.script !== undefined) return { anomalies, rate: record?.rate };
  // The history of a function test also holds the faults that its code injects, and will inject again.
  const faults = isFunctionTest(spec) ? record?.faults : scriptOf(await run.history(), spec).faults;
  return { anomalies, rate: record?.rate, faults };
}
