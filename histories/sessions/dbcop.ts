import { integerOf } from '../event.ts';
import { ExactJson, jsonSyntaxError } from '../json/exact-json.ts';
import { type Micro, type RecordedTransaction, SessionsError } from './decoder.ts';

/**
 * Parses dbcop's JSON: a list of sessions, optionally in a `data` field, where each session is a list of transactions with `events`.
 * Supports the current event formats, `{"Write":{"variable":0,"version":1}}` and `["w",0,1]`, and the format of 2019.
 */
export function parseDbcop(text: string): RecordedTransaction[] {
  const parsed = new ExactJson().parse(text);
  if (parsed === undefined) throw new SessionsError(undefined, `this is not JSON: ${jsonSyntaxError(text)}`);
  const sessions = Array.isArray(parsed) ? parsed : fieldOf(parsed, 'data');
  return listOf(sessions, 'the sessions').flatMap((session, s) =>
    listOf(session, `session ${s}`).map((transaction, t) => {
      const name = `transaction ${t} of session ${s}`;
      const committed = fieldOf(transaction, 'committed') ?? fieldOf(transaction, 'success');
      if (typeof committed !== 'boolean')
        throw new SessionsError(undefined, `${name} doesn't say whether it was "committed"`);
      const events = listOf(fieldOf(transaction, 'events'), `the "events" of ${name}`);
      const micros = events.map((event) => microOf(event, name)).filter((each) => each !== undefined);
      return { session: s, committed, micros, line: 1 };
    }),
  );
}

/** Parses a read or a write. Returns undefined for a failed read. */
function microOf(event: unknown, transactionName: string): Micro | undefined {
  const invalidEvent = () =>
    new SessionsError(
      undefined,
      `an event of ${transactionName} is neither {"Read":{"variable":0,"version":1}} nor {"Write":{...}}: ${JSON.stringify(event)}`,
    );
  if (Array.isArray(event)) return micro(event[0], event[1], event[2], invalidEvent);
  const kind = ['Read', 'Write'].find((each) => fieldOf(event, each) !== undefined);
  if (kind !== undefined) {
    const fields = fieldOf(event, kind);
    return micro(
      kind === 'Read' ? 'r' : 'w',
      fieldOf(fields, 'variable'),
      fieldOf(fields, 'version'),
      invalidEvent,
    );
  }
  const write = fieldOf(event, 'write');
  if (write === false && fieldOf(event, 'success') === false) return undefined;
  const f = write === true ? 'w' : write === false ? 'r' : undefined;
  return micro(f, fieldOf(event, 'variable'), fieldOf(event, 'value'), invalidEvent);
}

function micro(f: unknown, key: unknown, value: unknown, invalidEvent: () => Error): Micro {
  const isKey = typeof key === 'string' || typeof key === 'number';
  if ((f !== 'r' && f !== 'w') || !isKey || (f === 'w' && value == null)) throw invalidEvent();
  return [f, integerOf(key) as typeof key, integerOf(value) ?? null];
}

function listOf(value: unknown, what: string): readonly unknown[] {
  if (Array.isArray(value)) return value;
  throw new SessionsError(
    undefined,
    `${what} must be a list in dbcop's format, not ${JSON.stringify(value)}`,
  );
}

function fieldOf(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined;
}
