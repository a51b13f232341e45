import { UsageError } from '../../core/errors/usage-error.ts';
import { quoted } from '../../core/spec/quoted.ts';
import type { RecordedRun } from '../../store/recorded-run.ts';

/** Explains why a run of an earlier release differs today. */
export function recordedByText(release: string): string {
  return `${release} recorded it, and only that release repeats it exactly`;
}

/** The error for a stored run of an earlier release that cannot be analysed, because it differs today. */
export function notRepeatedError(run: string, release: string, { specFile }: RecordedRun): UsageError {
  return new UsageError(
    `${run}: does not replay: ${recordedByText(release)}; use that release, or name ${quoted(specFile)} instead for a new run of its spec`,
  );
}

/** Extends the message that a run has no failure, if an earlier release recorded one. `replay` is the run's replay command. */
export function vanishedText(release: string | undefined, replay: string): string {
  return release === undefined ? '' : `; ${recordedByText(release)}; ${replay} searches similar runs`;
}
