import { didYouMean } from '../../text/did-you-mean.ts';
import { isJson } from '../../text/json-lines.ts';
import { MESSAGE_FIELD } from '../../world/program-lines.ts';
import { NEWEST, type Semantics } from '../../world/semantics.ts';
import type { Note } from '../run/recording.ts';
import { readAntithesisLine } from './antithesis-lines.ts';
import type { Message } from './messages.ts';
import { KIND_FIELDS, type OperationLine, readOwnLine } from './own-lines.ts';

/** The event of the history for a line that was not understood. */
export const UNREAD = 'line/unread';

/** Characters of such a line that are kept. */
const LONGEST = 500;

/** Places in a line at which another one is looked for. */
const MAX_BEGINNINGS = 100;

/** Reads the lines that one program writes for its test, from its start to its end. */
export class LineReader {
  private readonly program: string;
  /** Begins the names of its operations, which no other program's may have. */
  private readonly prefix: string;
  private operations = 0;
  /** Operations under way, by the processes that do them. */
  private readonly open = new Map<string | number, string>();
  /** Findings that the history has already: the first of each kind is enough. */
  private readonly said = new Set<string>();

  private readonly semantics: Semantics;

  constructor(program: string, prefix: string, semantics = NEWEST) {
    this.semantics = semantics;
    this.program = program;
    this.prefix = prefix;
  }

  /** Null: the line says nothing new. */
  read(line: string): Message | null {
    try {
      if (line.startsWith(`{"${MESSAGE_FIELD}":`)) return JSON.parse(line)[MESSAGE_FIELD];
      const said = meaningOf(line, this.semantics);
      if (said === null) return null;
      return 'process' in said ? this.operation(said) : this.news(said);
    } catch (error) {
      const { message: why } = error as Error;
      return { f: UNREAD, value: { line: line.slice(0, LONGEST), program: this.program, why } };
    }
  }

  private news(note: Note): Note | null {
    const { promise, name, held } = note.value as Readonly<Record<string, unknown>>;
    const what = `${promise} ${name} ${held}`;
    if (note.f !== 'promise') return note;
    if (this.said.has(what)) return null;
    this.said.add(what);
    return note;
  }

  private operation(line: OperationLine): Message {
    const { open } = this;
    const { process } = line;
    const known = open.get(process);
    if ('ended' in line) {
      if (known === undefined) throw new Error(`process ${process} has begun no operation that could end`);
      open.delete(process);
      return { operation: known, ended: line.ended };
    }
    if (known !== undefined)
      throw new Error(
        `process ${process} does something already; give operations at the same time different processes`,
      );
    const operation = `${this.prefix}/${++this.operations}`;
    open.set(process, operation);
    return { operation, asked: line.asked };
  }
}

function meaningOf(text: string, { legacyCompose }: Semantics): Note | OperationLine | null {
  const line: unknown = JSON.parse(isJson(text) ? text : withoutHalf(text));
  if (typeof line !== 'object' || line === null || Array.isArray(line))
    throw new Error('it is no JSON object');
  const [[name, said] = ['', null], ...more] = Object.entries(line);
  const isObject = typeof said === 'object' && said !== null;
  // An SDK writes an event as `{ NAME: DETAILS }`, with any name and any details.
  const isSdkEvent = !legacyCompose && more.length === 0 && name !== '';
  if (isSdkEvent && (name === 'event' || name === 'type') && typeof said === 'object')
    return readAntithesisLine(name, said);
  const kind = KIND_FIELDS.find((field) => Object.hasOwn(line, field));
  if (kind !== undefined) return readOwnLine(kind, line);
  // A scalar under a name such as `alway` is more likely a mistyped assertion.
  const isEvent = isObject || (isSdkEvent && (said === null || didYouMean(name, KIND_FIELDS) === ''));
  if (more.length === 0 && isEvent) return readAntithesisLine(name, said);
  throw new Error(`none of its fields is ${KIND_FIELDS.join(', ')}${didYouMean(name, KIND_FIELDS)}`);
}

/** Another process may have been killed as it wrote the beginning of a line, which this one then ends with its own. */
function withoutHalf(text: string): string {
  let at = 0;
  for (let i = 0; i < MAX_BEGINNINGS; i++) {
    at = text.indexOf('{"', at + 1);
    if (at < 0) break;
    const rest = text.slice(at);
    if (isJson(rest) && KIND_FIELDS.some((name) => rest.startsWith(`{"${name}"`))) return rest;
  }
  return text;
}
