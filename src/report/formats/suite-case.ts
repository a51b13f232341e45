import { grouped } from '../../core/text/counts.ts';
import type { Pointer } from '../judged-run.ts';

/**
 * The states include:
 * - `passed`, `failed`: the result was as expected, or was not.
 * - `refused`: the file is not a runnable spec.
 * - `stopped`: the user interrupted the run.
 * - `known`: a finding that a known-findings file or the system's documentation accepts.
 */
export type CaseState = 'passed' | 'failed' | 'unknown' | 'crashed' | 'refused' | 'stopped' | 'known';

/** The result of one saved test, for people and for the tools that read reports. */
export interface SuiteCase {
  /** Its spec file, relative to the working directory. */
  readonly file: string;
  /** Its name, if its file or the ID of its finding is not enough. */
  readonly name?: string | undefined;
  readonly state: CaseState;
  /** The finding in a few words: `stale-read`. */
  readonly found: string;
  /** The kind of failure, shared by cases that fail the same way: `stale-read`, `no-longer-fails`. Empty for a pass. */
  readonly kind: string;
  /** A human-readable explanation of the failure, without colours. Empty for a pass. */
  readonly explanation: string;
  /** The blind spots of a test that found no violation, aggregated over its seeds. */
  readonly blindSpots?: readonly string[] | undefined;
  /** The stable name of each entry of `blindSpots`. */
  readonly blindSpotNames?: readonly string[] | undefined;
  /** Its accepted blind spots, with their reasons. */
  readonly remarks?: readonly string[] | undefined;
  /** Pointers to the stored run, its HTML report, and the command that replays it. */
  readonly look?: readonly Pointer[] | undefined;
  /** Set if the case is a finding of a campaign. `baseline` compares it with the known findings, in SARIF's terms. */
  readonly finding?:
    | { readonly id: string; readonly baseline?: 'new' | 'unchanged' | 'absent' | undefined }
    | undefined;
  /** For a saved bug that did not show: the probability that the runs would have shown it. Null if its rate is unknown. */
  readonly confidence?: number | null | undefined;
  /** For a saved test: the number of runs, and whether its violation is the saved bug. */
  readonly runs?: number | undefined;
  readonly isSavedBug?: boolean | undefined;
  /** Wall-clock duration, s. */
  readonly seconds: number;
  /** The position of an error in the file. */
  readonly line?: number | undefined;
  readonly column?: number | undefined;
  /** The lines of the system under test that take part in the failure. Alerts point at the first, instead of `file`. */
  readonly source?: readonly { readonly file: string; readonly line: number }[] | undefined;
}

/** Tests that ran together. */
export interface Suite {
  readonly name: string;
  /** The noun for a case. Default: spec. */
  readonly noun?: string | undefined;
  readonly cases: readonly SuiteCase[];
}

/**
 * The text that other tools show for a failing case: the explanation, then the pointers. If it exceeds `maxLength` characters, the
 * explanation is truncated, since the replay command prints all of it.
 */
export function failureText(
  { found, explanation, look = [] }: SuiteCase,
  maxLength = Number.POSITIVE_INFINITY,
): string {
  const why = explanation === '' ? found : explanation;
  const pointers = look.map(([name, what]) => `\n${name}  ${what}`).join('');
  const suffix = pointers === '' ? '' : `\n${pointers}`;
  if (why.length + suffix.length <= maxLength) return why + suffix;
  const truncationNote = `\n... ${grouped(why.length)} characters in all`;
  return `${why.slice(0, Math.max(0, maxLength - suffix.length - truncationNote.length))}${truncationNote}${suffix}`.slice(
    0,
    maxLength,
  );
}

/** How many cases are in this state. */
export function countOf({ cases }: Suite, state: CaseState): number {
  return cases.filter((testCase) => testCase.state === state).length;
}

/** Whether a case counts as a failure. */
export function countsAsFailure({ state }: SuiteCase): boolean {
  return state !== 'passed' && state !== 'stopped' && state !== 'known';
}

/** The name of a case: its file, or the ID of its finding. */
export function nameOf({ name, file, finding }: SuiteCase): string {
  return name ?? (finding === undefined ? file : `finding ${finding.id}`);
}
