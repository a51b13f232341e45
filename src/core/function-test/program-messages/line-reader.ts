import { parseExactly } from '../../../../histories/json/exact-json.ts';
import { didYouMean } from '../../text/did-you-mean.ts';
import { isJson } from '../../text/json-lines.ts';
import { MAX_LINE, TOO_LONG } from '../../text/line-reader.ts';
import { MESSAGE_FIELD } from '../../world/program-lines.ts';
import type { Note } from '../run/recording.ts';
import { readAntithesisLine } from './antithesis-lines.ts';
import { ASSERTION_FIELDS, readAssertionLine } from './assertion-lines.ts';
import type { AssertionMessage, Message } from './messages.ts';
import { KIND_FIELDS, type OperationLine, readOwnLine } from './own-lines.ts';

/** The history event for a line that could not be parsed. */
export const UNREAD = 'line/unread';

/** Maximum number of characters recorded from an unparsable line. */
const MAX_LINE_LENGTH = 500;

/** Maximum number of positions that `skipPartialLine` tries. */
const MAX_START_POSITIONS = 100;

/** The fields with which a line may begin. Some encoders sort the fields. */
const FIRST_FIELDS = [...KIND_FIELDS, ...ASSERTION_FIELDS, 'acrossRestarts'];

/** Parses the lines that one program writes for its test, over the program's lifetime. */
export class LineReader {
  private readonly program: string;
  /** Prefix of the program's operation IDs, unique among programs. */
  private readonly prefix: string;
  private operations = 0;
  /** The ID of each process's operation in flight. */
  private readonly open = new Map<string | number, string>();
  /** Assertion results that are already in the history. Each combination of assertion and result is recorded only once. */
  private readonly reported = new Set<string>();

  constructor(program: string, prefix: string) {
    this.program = program;
    this.prefix = prefix;
  }

  /** Returns the line's message, or null if the line is ignored or a duplicate. */
  read(line: string): Message | null {
    try {
      if (line.length > MAX_LINE) throw new Error(`it is ${TOO_LONG}`);
      if (line.startsWith(`{"${MESSAGE_FIELD}":`)) return JSON.parse(line)[MESSAGE_FIELD];
      const content = parseLine(line);
      if (content === null) return null;
      if ('assertion' in content) return { ...content, program: this.prefix };
      return 'process' in content ? this.operation(content) : this.deduplicate(content);
    } catch (error) {
      const { message: why } = error as Error;
      // A substring would keep the whole line in memory.
      const start = [...line.slice(0, MAX_LINE_LENGTH)].join('');
      return { f: UNREAD, value: { line: start, program: this.program, why } };
    }
  }

  private deduplicate(note: Note): Note | null {
    const { promise, name, held } = note.value as Readonly<Record<string, unknown>>;
    const key = `${promise} ${name} ${held}`;
    if (note.f !== 'promise') return note;
    if (this.reported.has(key)) return null;
    this.reported.add(key);
    return note;
  }

  private operation(line: OperationLine): Message {
    const { open } = this;
    const { process } = line;
    const inFlight = open.get(process);
    if ('ended' in line) {
      if (inFlight === undefined) throw new Error(`process ${process} has begun no operation that could end`);
      open.delete(process);
      return { operation: inFlight, ended: line.ended };
    }
    if (inFlight !== undefined)
      throw new Error(
        `process ${process} does something already; give operations at the same time different processes`,
      );
    const operation = `${this.prefix}/${++this.operations}`;
    open.set(process, operation);
    return { operation, asked: line.asked };
  }
}

function parseLine(text: string): AssertionMessage | Note | OperationLine | null {
  const json = isJson(text) ? text : skipPartialLine(text);
  const line: unknown = parseExactly(json);
  if (typeof line !== 'object' || line === null || Array.isArray(line))
    throw new Error('it is no JSON object');
  const [[name, content] = ['', null], ...otherFields] = Object.entries(line);
  const isObject = typeof content === 'object' && content !== null;
  // An SDK writes an event as `{ NAME: DETAILS }`, with any name and any details.
  const isSdkEvent = otherFields.length === 0 && name !== '';
  if (isSdkEvent && (name === 'event' || name === 'type') && typeof content === 'object')
    return readAntithesisLine(name, content);
  const kind = KIND_FIELDS.find((field) => Object.hasOwn(line, field));
  if (kind !== undefined) return readOwnLine(kind, line);
  const mayAssert = otherFields.length > 0 || typeof content === 'string';
  if (mayAssert && ASSERTION_FIELDS.some((field) => Object.hasOwn(line, field)))
    return readAssertionLine(json, line);
  // Do not take a scalar under a name such as `alway` for an event: it is more likely a mistyped assertion.
  const isEvent = isObject || (isSdkEvent && (content === null || didYouMean(name, KIND_FIELDS) === ''));
  if (otherFields.length === 0 && isEvent) return readAntithesisLine(name, content);
  const hint = didYouMean(name, ASSERTION_FIELDS);
  if (hint !== '') throw new Error(`unknown field "${name}"${hint}`);
  throw new Error(`none of its fields is ${KIND_FIELDS.join(', ')}${didYouMean(name, KIND_FIELDS)}`);
}

/** Strips a partial line from the start of `text`, left there by another process that was killed while writing. */
function skipPartialLine(text: string): string {
  let at = 0;
  for (let i = 0; i < MAX_START_POSITIONS; i++) {
    at = text.indexOf('{"', at + 1);
    if (at < 0) break;
    const rest = text.slice(at);
    if (isJson(rest) && FIRST_FIELDS.some((name) => rest.startsWith(`{"${name}"`))) return rest;
  }
  return text;
}
