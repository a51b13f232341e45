// Decides which responses allow their operation to have had no effect.

import { isRecord, isWithin, pathTo } from '../comparison/differences.ts';
import { shapeOf } from '../comparison/generated-values.ts';
import {
  hasDataBesideError,
  hasErrorField,
  isInterrupted,
  isSuccess,
  type Label,
  NO_RESPONSE,
  type Participant,
  type Reference,
  type Response,
  type TrialOutcome,
} from './outcome.ts';

/** The statuses with which a server asks a client to try again. */
export const RETRYABLE: readonly (number | undefined)[] = [409, 412, 423, 425, 429, 503];

/** The statuses that describe a state, such as a missing permission. Some serial run must have that state. */
const OBSERVATIONS: readonly (number | undefined)[] = [401, 403, 404, 410];

/** The operations of a trial that were refused or have failed. `references` show what their successful responses look like. */
export function abortedIn(outcome: TrialOutcome, references: readonly Reference[]): Label[] {
  const { responses } = outcome.observations[0]!;
  const isAborted = ({ label, isRead, route }: Participant): boolean => {
    const response = responses[label];
    // A successful GET states a fact, even if it has also written.
    if (isAcknowledged(response, label, references))
      return !isRead && !route.startsWith('GET ') && isRefusal(response!, label, references);
    if (isInterrupted(outcome)) return true;
    // A request that hangs has not been rejected.
    if (response?.error === NO_RESPONSE) return false;
    const { status = 500 } = response ?? {};
    return isRead ? status >= 500 || RETRYABLE.includes(status) : !OBSERVATIONS.includes(status);
  };
  return outcome.participants.filter(isAborted).map(({ label }) => label);
}

/**
 * Whether a response reports success, although it may have a field named `error` or `errors`. Such a field is data if every serial run
 * of the operation returns it too, or if a serial run stores the same message, as with the last error of a job.
 */
function isAcknowledged(
  response: Response | undefined,
  label: Label,
  references: readonly Reference[],
): boolean {
  if (isSuccess(response)) return true;
  const errors = errorsIn(response);
  if (errors.length === 0) return false;
  const serial = references
    .map(({ observations }) => observations[0]!)
    .filter(({ responses }) => responses[label]);
  const usual = serial.map(({ responses }) => errorsIn(responses[label]).map(statementOf));
  if (!errors.every((one) => usual.some((statements) => statements.includes(statementOf(one))))) return false;
  if (usual.every((statements) => statements.length > 0)) return true;
  const state = serial.map(({ tables, reads }) => [tables, Object.values(reads).filter(hasDataBesideError)]);
  const stored = new Set(scalarsIn(state).map(({ text }) => text));
  return errors.some(({ type }) => type === 'string') && errors.every(({ text }) => stored.has(text));
}

/** The contents of the error fields of a response with a successful status. */
function errorsIn(response: Response | undefined): Scalar[] {
  if (!hasErrorField(response)) return [];
  const { error, errors } = response!.body as Readonly<Record<string, unknown>>;
  return scalarsIn({ error, errors }).filter(({ type }) => type !== 'blank');
}

/**
 * Whether a response with a successful status contradicts the successful responses of the serial runs: it has another message, flag or
 * redirect, or new fields in place of the usual ones. A lost write is acknowledged in the usual words, even if it omits or adds some.
 */
function isRefusal(response: Response, label: Label, references: readonly Reference[]): boolean {
  const observations = references.flatMap((reference) => reference.observations);
  // The errors of one operation must not make the rejections of the other look usual.
  const own = observations
    .map(({ responses }) => responses[label]!)
    .filter((one) => isAcknowledged(one, label, references));
  const successes = [
    ...observations.flatMap(({ responses }) => Object.values(responses)).filter(isSuccess),
    ...own,
  ];
  if (successes.length === 0) return false;
  const usual = successes.flatMap(contentOf);
  const statements = new Set(usual.map(statementOf));
  const fields = new Set(usual.map(({ path, type }) => `${path} ${type}`));
  const blanks = [...new Set(usual.filter(({ type }) => type === 'blank').map(({ path }) => path))];
  // A text that occurs elsewhere in a serial run is data, such as the name that the other operation has written.
  const data = new Set(scalarsIn(observations).map(({ text }) => text));
  const isUsualField = ({ path, type }: Scalar) => fields.has(`${path} ${type}`);
  const content = contentOf(response).filter(({ type }) => type !== 'blank');
  const news = content.filter(
    (one) =>
      !statements.has(statementOf(one)) &&
      !(one.type === 'string' && isUsualField(one) && data.has(one.text)),
  );
  if (news.some((one) => isUsualField(one) || blanks.some((blank) => isWithin(one.path, blank)))) return true;
  if (news.length === 0 && successes.some(({ status }) => status === response.status)) return false;
  return !acknowledges(content, own);
}

/** Whether a response repeats everything that the successes of its operation have in common, or a true flag such as `success`. */
function acknowledges(content: readonly Scalar[], successes: readonly Response[]): boolean {
  const [first = [], ...others] = successes.map(contentOf);
  const [stated, ...usual] = [content, ...others].map((scalars) => new Set(scalars.map(statementOf)));
  const common = first.filter(
    (one) => one.type !== 'blank' && usual.every((set) => set.has(statementOf(one))),
  );
  const kept = common.filter((one) => stated!.has(statementOf(one)));
  const isFlag = ({ path, text }: Scalar) => text === 'true' && /^body\.[^.]+$/.test(path);
  return kept.some(isFlag) || (kept.length === common.length && kept.some(({ text }) => text !== '#'));
}

/** One scalar of a value. */
interface Scalar {
  readonly path: string;
  /** `blank` stands for null, an empty text and an empty list. */
  readonly type: string;
  /** Its value, without numbers and generated words. */
  readonly text: string;
}

function statementOf({ path, type, text }: Scalar): string {
  return `${path} ${type} ${text}`;
}

function contentOf({ location, body }: Response): Scalar[] {
  return scalarsIn({ location, body });
}

function scalarsIn(value: unknown, path = ''): Scalar[] {
  if (value === null || value === undefined || value === '' || (Array.isArray(value) && value.length === 0))
    return [{ path, type: 'blank', text: '' }];
  if (Array.isArray(value)) return value.flatMap((element) => scalarsIn(element, `${path}[]`));
  if (isRecord(value))
    return Object.entries(value).flatMap(([key, field]) => scalarsIn(field, pathTo(path, shapeOf(key))));
  const text =
    typeof value === 'number'
      ? '#'
      : shapeOf(/^(\/|https?:)/.test(String(value)) ? String(value).replaceAll('/', ' ') : String(value));
  return [{ path, type: typeof value, text }];
}
