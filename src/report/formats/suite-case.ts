import { grouped } from '../../core/text/counts.ts';
import type { Pointer } from '../judged-run.ts';

/**
 * `passed`: as it should be. `failed`: not as it should be. `refused`: the file says nothing that could be run.
 * `stopped`: the user ended it. `known`: a finding that a known-findings file or the system's documentation accepts.
 */
export type CaseState = 'passed' | 'failed' | 'unknown' | 'crashed' | 'refused' | 'stopped' | 'known';

/** The result of one saved test, for people and for the tools that read reports. */
export interface SuiteCase {
  /** Its spec file, as seen from where Momus was started. */
  readonly file: string;
  readonly state: CaseState;
  /** The finding in a few words: `stale-read`. */
  readonly found: string;
  /** The kind of failure, the same for all cases that fail alike: `stale-read`, `no-longer-fails`; empty when the test passed. */
  readonly kind: string;
  /** Why, as a person reads it, without colours; empty when all is well. */
  readonly explanation: string;
  /** The blind spots of a test that found no violation, aggregated over its seeds. */
  readonly blindSpots?: readonly string[] | undefined;
  /** The stable name of each entry of `blindSpots`. */
  readonly blindSpotNames?: readonly string[] | undefined;
  /** Its accepted blind spots, with their reasons. */
  readonly remarks?: readonly string[] | undefined;
  /** Where its run is kept, the page that shows it, the command that repeats it. */
  readonly look?: readonly Pointer[] | undefined;
  /** Set if the case is a finding of a campaign. `baseline` compares it with the known findings, in SARIF's terms. */
  readonly finding?:
    | { readonly id: string; readonly baseline?: 'new' | 'unchanged' | 'absent' | undefined }
    | undefined;
  /** Real time that it took, s. */
  readonly seconds: number;
  /** Where in the file a mistake stands. */
  readonly line?: number | undefined;
  readonly column?: number | undefined;
}

/** Tests that ran together. */
export interface Suite {
  readonly name: string;
  /** The noun for a case. Default: spec. */
  readonly noun?: string | undefined;
  readonly cases: readonly SuiteCase[];
}

/**
 * Why a case is not as it should be, and where to look: all that other tools show of it. Of more than `most` characters the explanation is cut,
 * because the command that repeats the run says the rest.
 */
export function whyOf({ found, explanation, look = [] }: SuiteCase, most = Number.POSITIVE_INFINITY): string {
  const why = explanation === '' ? found : explanation;
  const pointers = look.map(([name, what]) => `\n${name}  ${what}`).join('');
  const after = pointers === '' ? '' : `\n${pointers}`;
  if (why.length + after.length <= most) return why + after;
  const rest = `\n... ${grouped(why.length)} characters in all`;
  return `${why.slice(0, Math.max(0, most - after.length - rest.length))}${rest}${after}`.slice(0, most);
}

/** How many cases are in this state. */
export function countOf({ cases }: Suite, state: CaseState): number {
  return cases.filter((one) => one.state === state).length;
}

/** Whether something is not as it should be. */
export function isTrouble({ state }: SuiteCase): boolean {
  return state !== 'passed' && state !== 'stopped' && state !== 'known';
}

/** The name of a case: its file, or the ID of its finding. */
export function nameOf({ file, finding }: SuiteCase): string {
  return finding === undefined ? file : `finding ${finding.id}`;
}
