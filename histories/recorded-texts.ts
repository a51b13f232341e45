/**
 * The texts of Momus that its own logic must recognize. They reach a history through the tested program, as part of its output or of an error that
 * it throws, so no field can accompany them. They are therefore part of the stored format: rewording one changes how stored runs are judged.
 * Writers and readers share the definitions in this file. All other wording is free to change.
 */

/** Where a feature is not supported. */
export type Simulation = 'virtual time' | 'the simulator';

/** A program's death from a feature that Momus does not support. */
export interface Diagnosis {
  readonly feature: string;
  readonly where: Simulation;
}

/** Matches the result of `diagnosisText`. */
export const DIAGNOSIS = /it ended because (.+) is not supported in (virtual time|the simulator)/;

/** The last line of output of a program that died of an unsupported feature, and the error of its `process/exit` event. */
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

/** Starts the line that follows the output of a failed program that had survived unsupported system calls. */
export const TOLERATED_CALLS = 'it had asked for ';

const LAST_PRINTED = 'it last printed: ';
const PRINTED_NOTHING = 'it printed nothing';

/** The error of a program that exited without an error message, from its last line of output. */
export function lastLineText(line: string | undefined): string {
  return line === undefined ? PRINTED_NOTHING : LAST_PRINTED + line;
}

/** The program's own words in the error of an exit: the inverse of `lastLineText`. */
export function programWordsIn(error: string): string {
  if (error === PRINTED_NOTHING) return '';
  return error.startsWith(LAST_PRINTED) ? error.slice(LAST_PRINTED.length) : error;
}

/** In the error of a program that is running but does not accept requests. */
export const NOT_READY = 'not ready';

/** In the error of a program that exited during its start. */
export const BEFORE_READY = ' before it was ready';

/** Whether an error reports that a program did not start. */
export function reportsFailedStart(error: string): boolean {
  return error.includes(NOT_READY) || error.includes(BEFORE_READY);
}

/** Precedes the host's name in the error of a command whose host was killed. */
export const KILLED_WITH = 'was killed with';

/** Ends the error for a program that is not installed. */
export const NOT_INSTALLED = '" on this machine';

/** The value of a `process/refused` event: a program's attempt to use an unsupported feature. */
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
