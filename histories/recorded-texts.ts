/**
 * Momus's own messages that its logic must recognize. They reach a history through the tested program, inside
 * its output or an error that it throws, so they cannot carry a code in a separate field. That makes them part
 * of the stored format: rewording any of them changes how stored runs are judged. Writers and readers share the
 * definitions in this file. All other messages may be reworded freely.
 */

/** Where a feature is not supported. */
export type Simulation = 'virtual time' | 'the simulator';

/** Says that a program died because it used a feature that Momus does not support. */
export interface Diagnosis {
  readonly feature: string;
  readonly where: Simulation;
}

/** Matches the result of `diagnosisText`. */
export const DIAGNOSIS = /it ended because (.+) is not supported in (virtual time|the simulator)/;

/** Formats a diagnosis. It becomes the program's last line of output, and the error of its `process/exit` event. */
export function diagnosisText({ feature, where }: Diagnosis): string {
  return `it ended because ${feature} is not supported in ${where}`;
}

/** The inverse of `diagnosisText`. Returns undefined for any other text. */
export function parseDiagnosis(text: string): Diagnosis | undefined {
  const [whole, feature, where] = DIAGNOSIS.exec(text) ?? [];
  return whole === text ? { feature: feature!, where: where as Simulation } : undefined;
}

/** Follows the name of a Node.js API in the exception that the simulator throws for it. */
export const UNSUPPORTED_API = "can't be used in a simulation";

/** Whether an error is, or quotes, the simulator's exception for an unsupported API. */
export function quotesUnsupportedApi(error: string): boolean {
  return error.includes(`${UNSUPPORTED_API}; programs on hosts have it `);
}

/**
 * The prefix of a line that is appended to a failed program's output. The line lists unsupported system calls
 * that the program survived.
 */
export const TOLERATED_CALLS = 'it had asked for ';

const LAST_PRINTED = 'it last printed: ';
const PRINTED_NOTHING = 'it printed nothing';

/** Formats the error of a program that exited without an error message, using its last line of output. */
export function lastLineText(line: string | undefined): string {
  return line === undefined ? PRINTED_NOTHING : LAST_PRINTED + line;
}

/** Extracts the program's own output from the error of an exit. The inverse of `lastLineText`. */
export function programWordsIn(error: string): string {
  if (error === PRINTED_NOTHING) return '';
  return error.startsWith(LAST_PRINTED) ? error.slice(LAST_PRINTED.length) : error;
}

/** Appears in the error of a program that is running but does not accept requests. */
export const NOT_READY = 'not ready';

/** Appears in the error of a program that exited during startup. */
export const BEFORE_READY = ' before it was ready';

/** Whether an error reports that a program did not start. */
export function reportsFailedStart(error: string): boolean {
  return error.includes(NOT_READY) || error.includes(BEFORE_READY);
}

/** Precedes the host's name in the error of a command whose host was killed. */
export const KILLED_WITH = 'was killed with';

/** Ends the error for a program that is not installed. */
export const NOT_INSTALLED = '" on this machine';

/** Formats the value of a `process/refused` event, which records a program's attempt to use an unsupported feature. */
export function unsupportedUseText(feature: string, program: string): string {
  return `${feature}, for which ${program} asked`;
}

/** The inverse of `unsupportedUseText`. */
export function parseUnsupportedUse(text: string): {
  readonly feature: string;
  readonly program?: string | undefined;
} {
  const [, feature = text, program] = /^(.*), for which (.*) asked$/s.exec(text) ?? [];
  return { feature, program };
}

/** In the error of a failed start, this text precedes the list of the system calls that were refused. */
export const REFUSED_CALLS = 'system calls that Momus had refused: ';

/** Nearly every program tries these calls, and has a fallback for them. */
export const ROUTINE_PROBES: readonly string[] = ['clone3', 'rseq', 'statx'];
