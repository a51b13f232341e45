// The content of a finding of `--interleave`, which the terminal, the HTML report and SARIF present. Plain JSON.

import type { Label } from '../outcome.ts';

/** An excerpt has this many lines on each side of its line, unless the file ends there. */
export const EXCERPT_RADIUS = 2;

/** A line of the system under test. */
export interface SourceLine {
  /** Relative to the working directory, if the file is near it. */
  readonly file: string;
  readonly line: number;
  readonly isInLibrary?: true | undefined;
  /** The text around the line. Absent if the file cannot be read. */
  readonly excerpt?: readonly string[] | undefined;
}

/** The facts about a call that a further run has found. */
export interface CallDetails {
  /** The line that makes the call. If that calls a function of the application, the line inside that function follows. */
  readonly source: readonly SourceLine[];
  /** The time until its result, in ns. */
  readonly duration?: number | undefined;
}

/** `bg` is background work, and `?` an operation that Momus cannot identify. */
export type Actor = Label | 'bg' | '?';

/** A call, at the place where it took effect. */
export interface ReportedCall {
  readonly by: Actor;
  readonly to: string;
  /** The statement with its parameters. */
  readonly text: string;
  readonly result: string;
  readonly isError?: true | undefined;
  /** The delay or the fault that Momus has injected here. */
  readonly disturbance?: string | undefined;
  /** Says for whom it has waited. */
  readonly wait?: string | undefined;
  /** Set if its request has an open transaction to which it does not belong. */
  readonly isOutsideTransaction?: true | undefined;
  /** Set if it only begins or ends a transaction. */
  readonly isBoundary?: true | undefined;
  /** Set if it is needed to understand the finding. */
  readonly isKey?: true | undefined;
  readonly source: readonly SourceLine[];
}

/** A well-known kind of bug that the calls prove. */
export interface Diagnosis {
  readonly name: string;
  readonly explanation: string;
  readonly remedy: string;
}

/** The responses of one serial order, or of the trial. */
export interface ReportedRun {
  readonly name: string;
  /** In the order in which the requests were sent. */
  readonly responses: readonly { readonly to: Label | 'retry'; readonly text: string }[];
  /** For a serial run: how the trial differs from it. */
  readonly differences: readonly string[];
}

export interface TrialReport {
  /** Names the operations, as in `POST /orders twice`. */
  readonly title: string;
  /** Both labels share an entry if one operation ran twice. */
  readonly operations: readonly {
    readonly labels: readonly Label[];
    readonly number: number;
    readonly text: string;
  }[];
  readonly diagnosis?: Diagnosis | undefined;
  readonly calls: readonly ReportedCall[];
  /** The number of calls that the trial has made. `calls` omits some of a very long list. */
  readonly callCount: number;
  readonly serial: readonly ReportedRun[];
  readonly actual: ReportedRun;
}

/** The remarks that are shown below a call. */
export function remarksOf({ by, disturbance, wait, isOutsideTransaction }: ReportedCall): string[] {
  return [
    disturbance,
    wait,
    isOutsideTransaction && `this call is not part of ${by}'s open transaction`,
  ].filter((remark) => remark !== undefined);
}

/** The differences of the trial, once for all serial runs from which it differs in the same way. */
export function differencesByRuns({
  serial,
}: TrialReport): { heading: string; differences: readonly string[] }[] {
  return serial.flatMap((run) => {
    const { differences } = run;
    const alike = serial.filter((other) => other.differences.join() === differences.join());
    if (differences.length === 0 || alike[0] !== run) return [];
    return { heading: `Compared with ${alike.map(({ name }) => `"${name}"`).join(' or ')}:`, differences };
  });
}

/** The text of a source line, without its indentation. */
export function codeOf({ line, excerpt }: SourceLine): string | undefined {
  return excerpt?.[Math.min(line - 1, EXCERPT_RADIUS)]?.trim();
}

/** The distinct lines of the key calls, in the order of the calls, without those that merely begin or end a transaction. */
export function keyLinesOf({ calls }: TrialReport, depth = 1): SourceLine[] {
  const key = calls.filter(({ isKey }) => isKey);
  const statements = key.filter(({ isBoundary, disturbance }) => !isBoundary || disturbance);
  const lines =
    statements.length > 0
      ? Array.from({ length: depth }, (_, i) => statements.flatMap(({ source }) => source[i] ?? [])).flat()
      : key.flatMap(({ source }) => source);
  return [...new Map(lines.map((one) => [`${one.file}:${one.line}`, one])).values()];
}

/**
 * The line at which a finding is reported, in the project if possible: that of a call outside its transaction, or else that of the
 * disturbed statement or the nearest before it.
 */
export function mainLineOf({ calls }: TrialReport): SourceLine | undefined {
  const key = calls.filter(({ isKey }) => isKey);
  const at = key.findIndex(({ disturbance }) => disturbance !== undefined);
  const lines = [
    ...key.filter((call) => call.isOutsideTransaction),
    ...key.slice(0, at + 1).reverse(),
    ...key.slice(at + 1),
  ]
    .sort((a, b) => Number(a.isBoundary ?? false) - Number(b.isBoundary ?? false))
    .flatMap(({ source }) => source.slice(0, 1));
  return lines.find(({ isInLibrary }) => !isInLibrary) ?? lines[0];
}
