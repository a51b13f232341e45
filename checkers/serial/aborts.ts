// Decides which responses allow their operation to have had no effect.

import { isRecord, pathTo } from '../comparison/differences.ts';
import { shapeOf } from '../comparison/generated-values.ts';
import {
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
    if (isSuccess(response)) return !isRead && !route.startsWith('GET ') && isRefusal(response!, references);
    if (isInterrupted(outcome)) return true;
    // A request that hangs has not been rejected.
    if (response?.error === NO_RESPONSE) return false;
    const { status = 500 } = response ?? {};
    return isRead ? status >= 500 || RETRYABLE.includes(status) : !OBSERVATIONS.includes(status);
  };
  return outcome.participants.filter(isAborted).map(({ label }) => label);
}

/**
 * Whether a response with a successful status says something that no successful response of a serial run says: it has a new field, a new
 * message, another flag or another redirect. A lost write is acknowledged in the usual words, at most with other numbers.
 */
function isRefusal(response: Response, references: readonly Reference[]): boolean {
  const successes = references
    .flatMap(({ observations }) => observations.flatMap(({ responses }) => Object.values(responses)))
    .filter(isSuccess);
  if (successes.length === 0) return false;
  if (successes.every(({ status }) => status !== response.status)) return true;
  const contentOf = ({ location, body }: Response) => scalarsIn({ location, body });
  const usual = successes.flatMap(contentOf);
  const [fields, statements] = [
    usual.map(({ field }) => field),
    usual.map(({ field, text }) => `${field} ${text}`),
  ].map((list) => new Set(list));
  // A text that occurs elsewhere in a serial run is data, such as the name that the other operation has written.
  const data = new Set(scalarsIn(references.map(({ observations }) => observations)).map(({ text }) => text));
  return contentOf(response).some(
    ({ field, text }) =>
      !statements!.has(`${field} ${text}`) &&
      !(field.endsWith(' string') && fields!.has(field) && data.has(text)),
  );
}

/** One scalar of a value. */
interface Scalar {
  /** Its path and its type. */
  readonly field: string;
  /** Its value, without numbers and generated words. */
  readonly text: string;
}

function scalarsIn(value: unknown, path = ''): Scalar[] {
  if (Array.isArray(value)) return value.flatMap((element) => scalarsIn(element, `${path}[]`));
  if (isRecord(value))
    return Object.entries(value).flatMap(([key, field]) => scalarsIn(field, pathTo(path, shapeOf(key))));
  const text =
    typeof value === 'number'
      ? '#'
      : shapeOf(/^(\/|https?:)/.test(String(value)) ? String(value).replaceAll('/', ' ') : String(value));
  return [{ field: `${path} ${value === null ? 'null' : typeof value}`, text }];
}
